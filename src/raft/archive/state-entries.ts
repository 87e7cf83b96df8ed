import { concatBytes } from '../../core/bytes.ts';
import { problem, type SnapshotProblem } from './problem.ts';
import { varintBytes, writeVarint } from './protobuf.ts';

/**
 * One storage entry. Keys are plain text. Values are encrypted by the barrier, except for a few under
 * `core/`.
 */
export interface SnapshotEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** A record that was read from state.bin. `value` is set only if it was requested. */
export interface StateRecord {
  readonly key: string;
  /**
   * The size of the record without its length prefix, as `vault operator raft snapshot inspect` counts it.
   */
  readonly bytes: number;
  /** Where the next record begins in state.bin. */
  readonly end: number;
  readonly value: Uint8Array | undefined;
}

/** Parses state.bin as it arrives. The first problem is returned once, and all later input is ignored. */
export interface StateReader {
  push(bytes: Uint8Array): SnapshotProblem | undefined;
  end(): SnapshotProblem | undefined;
}

/** The maximum key length of Bolt, the database that these keys come from. */
const maxKeyBytes = 32768;

const Part = { recordLength: 0, tag: 1, number: 2, length: 3, run: 4, broken: 5 } as const;
type Part = (typeof Part)[keyof typeof Part];

const Field = { key: 1, value: 2 } as const;

class StateError extends Error {}

/**
 * Creates a reader for records, each of which is a length followed by a protobuf message with a key and a
 * value. A value is buffered only if `wanted` accepts its key, and only up to `maxValueBytes`.
 */
export function stateReader(options: {
  readonly onRecord: (record: StateRecord) => void;
  readonly wanted: (key: string) => boolean;
  readonly maxValueBytes: number;
}): StateReader {
  const { onRecord, wanted, maxValueBytes } = options;
  const decoder = new TextDecoder();
  let part: Part = Part.recordLength;
  let offset = 0;
  let number = 0;
  let scale = 1;
  let recordBytes = 0;
  let recordLeft = 0;
  let field = 0;
  let runLeft = 0;
  let run: Uint8Array[] | undefined;
  let key: string | undefined;
  let isWanted = false;
  let value: Uint8Array | undefined;

  function beginRecord(length: number): void {
    recordBytes = recordLeft = length;
    key = value = undefined;
    part = Part.tag;
    if (length === 0) endRecord();
  }

  function endRecord(): void {
    if (key === undefined) throw new StateError('a record without a key');
    onRecord({
      key,
      bytes: recordBytes,
      end: offset,
      value: isWanted ? (value ?? new Uint8Array()) : undefined,
    });
    part = Part.recordLength;
  }

  function endField(): void {
    part = Part.tag;
    if (recordLeft === 0) endRecord();
  }

  function beginRun(length: number): void {
    if (length > recordLeft) throw new StateError('a field longer than its record');
    runLeft = length;
    run = undefined;
    if (field === Field.key) {
      if (length > maxKeyBytes) throw new StateError('a key exceeds the maximum key length');
      run = [];
    } else if (field === Field.value && (key === undefined || isWanted)) {
      if (length > maxValueBytes) throw new StateError(`a value exceeds the limit of ${maxValueBytes} bytes`);
      run = [];
    }
    part = Part.run;
    if (length === 0) endRun();
  }

  function endRun(): void {
    if (field === Field.key) {
      key = decoder.decode(joined(run ?? []));
      isWanted = wanted(key);
    } else if (field === Field.value && run !== undefined) value = joined(run);
    run = undefined;
    endField();
  }

  function endNumber(value: number): void {
    if (part === Part.recordLength) beginRecord(value);
    else if (part === Part.tag) {
      field = Math.floor(value / 8);
      if (field === 0 || (value % 8 !== 0 && value % 8 !== 2)) throw new StateError('not a storage record');
      part = value % 8 === 0 ? Part.number : Part.length;
      if (recordLeft === 0) throw new StateError('a record that ends inside a field');
    } else if (part === Part.number) endField();
    else beginRun(value);
  }

  function read(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      if (part === Part.run) {
        const length = Math.min(runLeft, bytes.length - at);
        // Values are copied, because the caller keeps them. The last part of a key needs no copy, because it
        // is decoded immediately.
        const endsKey = field === Field.key && length === runLeft;
        run?.push(endsKey ? bytes.subarray(at, at + length) : bytes.slice(at, at + length));
        at += length;
        offset += length;
        recordLeft -= length;
        runLeft -= length;
        if (runLeft === 0) endRun();
        continue;
      }
      const byte = bytes[at++] as number;
      offset++;
      if (part !== Part.recordLength && --recordLeft < 0)
        throw new StateError('a field longer than its record');
      number += (byte & 0x7f) * scale;
      scale *= 128;
      if (byte < 0x80) {
        const varint = number;
        number = 0;
        scale = 1;
        endNumber(varint);
      } else if (scale > 2 ** 45) throw new StateError('invalid record length');
    }
  }

  function guarded(step: () => void): SnapshotProblem | undefined {
    if (part === Part.broken) return undefined;
    try {
      step();
      return undefined;
    } catch (error) {
      if (!(error instanceof StateError)) throw error;
      part = Part.broken;
      return problem({ code: 'state-invalid', detail: error.message, stateOffset: offset });
    }
  }

  return {
    push: bytes => guarded(() => read(bytes)),
    end: () =>
      guarded(() => {
        if (part !== Part.recordLength || scale > 1) throw new StateError('it ends inside a record');
      }),
  };
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  return parts.length === 1 ? (parts[0] as Uint8Array) : concatBytes(parts);
}

const encoder = new TextEncoder();

/** Encodes one record of state.bin, including its length prefix. */
export function formatStateEntry(entry: SnapshotEntry): Uint8Array {
  const key = encoder.encode(entry.key);
  const length = fieldBytes(key.length) + fieldBytes(entry.value.length);
  const record = new Uint8Array(varintBytes(length) + length);
  let at = writeVarint(record, 0, length);
  for (const [field, bytes] of [
    [Field.key, key],
    [Field.value, entry.value],
  ] as const) {
    if (bytes.length === 0) continue;
    record[at++] = (field << 3) | 2;
    at = writeVarint(record, at, bytes.length);
    record.set(bytes, at);
    at += bytes.length;
  }
  return record;
}

/** Returns the encoded size of a field with `length` bytes. An empty field is omitted. */
function fieldBytes(length: number): number {
  return length === 0 ? 0 : 1 + varintBytes(length) + length;
}
