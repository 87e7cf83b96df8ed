import { nativeChecksums } from '#platform';
import { concatBytes } from '../../core/bytes.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { gzipReader } from '../../raft/archive/gzip-reader.ts';
import { DamagedArchiveError } from '../../raft/archive/problem.ts';
import { type ProtobufField, protobufFields } from '../../raft/archive/protobuf.ts';
import { unknownLayout } from './errors.ts';

// Each parser takes the name of the record for its error message. None sets a `cause`, because the error of
// JSON.parse quotes the text, which may be secret.

export type Fields = Readonly<Record<string, unknown>>;

const decoder = /* @__PURE__ */ new TextDecoder('utf-8', { ignoreBOM: true });

export const textOf = (bytes: Uint8Array): string => decoder.decode(bytes);
export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Parses a JSON object. Any other JSON value is converted with `Object`, so it has no named fields. */
export function readJson(record: string, bytes: Uint8Array): Fields {
  try {
    return propertiesOf(JSON.parse(textOf(bytes)));
  } catch {
    throw unknownLayout(record, 'is not JSON');
  }
}

export function readString(record: string, value: unknown): string {
  if (typeof value !== 'string') throw unknownLayout(record);
  return value;
}

export function readList(record: string, value: unknown): readonly Fields[] {
  if (!Array.isArray(value)) throw unknownLayout(record);
  return value.map(Object);
}

/** 32 bytes in base64. */
export const base64Key: RegExp = /^[A-Za-z0-9+/]{43}=$/;

export function readKey(record: string, value: unknown): Uint8Array {
  const text = readString(record, value);
  if (!base64Key.test(text)) throw unknownLayout(record, 'holds no key of 32 bytes');
  return Uint8Array.fromBase64(text);
}

/** Servers store at most 1 MiB in a record by default. */
const maxUnpackedMiB = 64;

export function gunzip(record: string, bytes: Uint8Array): Uint8Array {
  const notGzip = () => unknownLayout(record, 'is not valid gzip');
  const parts: Uint8Array[] = [];
  let length = 0;
  const reader = gzipReader({
    crc32: nativeChecksums.crc32,
    emit(part) {
      length += part.length;
      if (length > maxUnpackedMiB << 20)
        throw unknownLayout(record, `unpacks to more than ${maxUnpackedMiB} MiB`);
      parts.push(part.slice());
    },
    report() {
      throw notGzip();
    },
  });
  try {
    reader.push(bytes);
  } catch (error) {
    throw error instanceof DamagedArchiveError ? notGzip() : error;
  }
  if (reader.truncatedWithin() !== undefined) throw notGzip();
  return concatBytes(parts);
}

/**
 * A protobuf message. A missing field reads as empty or zero, and a field of the wrong type throws as an
 * unknown layout.
 */
export class ProtobufMessage {
  readonly record: string;
  readonly #fields: readonly ProtobufField[];

  constructor(record: string, bytes: Uint8Array = new Uint8Array()) {
    const fields = protobufFields(bytes);
    if (fields === undefined) throw unknownLayout(record, 'is not protobuf');
    this.record = record;
    this.#fields = fields;
  }

  has(number: number): boolean {
    return this.#values(number).length > 0;
  }

  number(number: number): number {
    const value = this.#values(number).at(-1) ?? 0;
    if (typeof value !== 'number') throw unknownLayout(this.record);
    return value;
  }

  bytes(number: number): Uint8Array {
    return this.#asBytes(this.#values(number).at(-1) ?? new Uint8Array());
  }

  text(number: number): string {
    return textOf(this.bytes(number));
  }

  message(number: number): ProtobufMessage {
    return new ProtobufMessage(this.record, this.bytes(number));
  }

  messages(number: number): ProtobufMessage[] {
    return this.#values(number).map(value => new ProtobufMessage(this.record, this.#asBytes(value)));
  }

  #values(number: number): ProtobufField['value'][] {
    return this.#fields.filter(({ field }) => field === number).map(({ value }) => value);
  }

  #asBytes(value: ProtobufField['value']): Uint8Array {
    if (typeof value === 'number') throw unknownLayout(this.record);
    return value;
  }
}
