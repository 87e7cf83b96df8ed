import { createHash } from 'node:crypto';
import { bytesField, delimited, readBlob, readVarint, writeBlob } from '../storage/protobuf.ts';
import { openBytes, sealBytes } from '../storage/seal-bytes.ts';
import type { Facts } from '../wire/flavor.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import type { RawEntry } from './snapshot-entries.ts';

export interface ArchiveMeta {
  readonly index: number;
  readonly term: number;
  readonly configurationIndex: number;
  readonly servers: readonly { readonly id: string; readonly address: string; readonly voter: boolean }[];
}

const small = 8192;

/** A snapshot file in the real format: a gzipped tar with meta.json, state.bin, SHA256SUMS and SHA256SUMS.sealed. */
export function writeArchive(
  meta: ArchiveMeta,
  entries: readonly RawEntry[],
  unsealKey: Uint8Array,
  modifiedMs: number,
  facts: Facts,
): Uint8Array {
  const state = Buffer.concat(entries.map(entryRecord));
  const metaText = `${JSON.stringify({
    Version: 1,
    ID: 'bolt-snapshot',
    Index: meta.index,
    Term: meta.term,
    Peers: null,
    Configuration: {
      Servers: meta.servers.map(({ id, address, voter }) => ({
        Suffrage: voter ? 0 : 1,
        ID: id,
        Address: address,
      })),
    },
    ConfigurationIndex: meta.configurationIndex,
    Size: state.length,
  })}\n`;
  const metaBytes = Buffer.from(metaText);
  const checksums = Buffer.from(`${sha256(metaBytes)}  meta.json\n${sha256(state)}  state.bin\n`);
  const blob = writeBlob(sealBytes(unsealKey, checksums), { wrapped: !facts.openbao });
  const tar = Buffer.concat([
    tarMember('meta.json', metaBytes, modifiedMs),
    tarMember('state.bin', state, modifiedMs),
    tarMember('SHA256SUMS', checksums, modifiedMs),
    tarMember('SHA256SUMS.sealed', blob, modifiedMs),
    Buffer.alloc(1024),
  ]);
  const file = process.getBuiltinModule('node:zlib').gzipSync(tar, { level: facts.openbao ? 0 : 6 });
  file[8] = 0;
  file[9] = 0xff;
  return file;
}

/** Reads an uploaded snapshot for a restore. Throws an `ErrorResponse` if it is invalid. */
export function readArchive(
  file: Uint8Array,
  options: {
    readonly unsealKey: Uint8Array;
    readonly byKms: boolean;
    readonly force: boolean;
    readonly facts: Facts;
  },
): RawEntry[] {
  const members = tarMembers(unzip(file), options.facts);
  const checksums = members.get('SHA256SUMS');
  if (checksums !== undefined) verifyChecksums(members, checksums);
  if (!options.force) {
    const opened = openChecksums(members.get('SHA256SUMS.sealed'), options.unsealKey);
    if (opened === undefined || checksums === undefined)
      throw errorResponse(
        `could not verify hash file, possibly the snapshot is using a different ${options.byKms ? 'autoseal key' : 'set of unseal keys'}; use the snapshot-force API to bypass this check`,
      );
    verifyChecksums(members, Buffer.from(opened));
  }
  return readEntries(members.get('state.bin') ?? Buffer.alloc(0));
}

/** Every line must match a file, and every file must have a line. */
function verifyChecksums(members: ReadonlyMap<string, Buffer>, checksums: Buffer): void {
  const wrong = (reason: string) =>
    multiErrorResponse(`failed to read snapshot file: failed checking integrity of snapshot: ${reason}`);
  const listed = new Set<string>();
  for (const line of checksums.toString().split('\n')) {
    const [, sum, name = ''] = /^([0-9a-f]{64})\s+(.+)$/.exec(line) ?? [];
    if (sum === undefined) continue;
    const content = name.startsWith('SHA256SUMS') ? undefined : members.get(name);
    if (content === undefined) throw wrong(`list missing hash for ${JSON.stringify(name)}`);
    if (sum !== sha256(content)) throw wrong(`hash check failed for ${JSON.stringify(name)}`);
    listed.add(name);
  }
  for (const name of ['meta.json', 'state.bin']) {
    if (!listed.has(name)) throw wrong(`file missing for ${JSON.stringify(name)}`);
  }
}

interface Unzipped {
  readonly tar: Buffer;
  readonly isTruncated: boolean;
}

function unzip(file: Uint8Array): Unzipped {
  const bad = (reason: string) => multiErrorResponse(`failed to decompress snapshot: ${reason}`);
  if (file.length === 0) throw bad('EOF');
  if (file.length < 10) throw bad('unexpected EOF');
  if (file[0] !== 0x1f || file[1] !== 0x8b) throw bad('gzip: invalid header');
  try {
    return inflate(file.subarray(headerEnd(file)));
  } catch {
    throw multiErrorResponse(
      'failed to read snapshot file: failed reading snapshot: flate: corrupt input before offset 1',
    );
  }
}

/** Like servers, ignores what follows the compressed data, and reads a truncated stream as far as possible. */
function inflate(compressed: Uint8Array): Unzipped {
  const { constants, inflateRawSync } = process.getBuiltinModule('node:zlib');
  try {
    return { tar: inflateRawSync(compressed), isTruncated: false };
  } catch {
    // Any error other than a missing end is thrown again here.
    return { tar: inflateRawSync(compressed, { finishFlush: constants.Z_SYNC_FLUSH }), isTruncated: true };
  }
}

/** Where the compressed data of a gzip file starts: after ten bytes and the optional fields. */
function headerEnd(file: Uint8Array): number {
  const flags = file[3] as number;
  let at = 10;
  if (flags & 4) at += 2 + (file[at] as number) + (file[at + 1] as number) * 256;
  for (const flag of [8, 16]) if (flags & flag) at = file.indexOf(0, at) + 1;
  return flags & 2 ? at + 2 : at;
}

function tarMembers({ tar, isTruncated }: Unzipped, facts: Facts): Map<string, Buffer> {
  const wrong = (reason: string) => multiErrorResponse(`failed to read snapshot file: ${reason}`);
  const members = new Map<string, Buffer>();
  let at = 0;
  for (;;) {
    if (at + 512 > tar.length) {
      if (members.has('SHA256SUMS') && at >= tar.length && !isTruncated) return members;
      throw wrong('failed reading snapshot: unexpected EOF');
    }
    const header = tar.subarray(at, at + 512);
    if (header.every(byte => byte === 0)) {
      // An archive ends with two empty blocks. The second may be missing from an intact stream, but not incomplete.
      const rest = tar.length - at - 512;
      if (rest >= 512 || (rest === 0 && !isTruncated)) return members;
      throw wrong('failed reading snapshot: unexpected EOF');
    }
    const name = header.subarray(0, 100).toString('latin1').replace(/\0.*$/s, '');
    const size = Number.parseInt(header.subarray(124, 136).toString('latin1'), 8);
    if (!header.subarray(257, 262).equals(Buffer.from('ustar')) || Number.isNaN(size)) {
      throw wrong('failed reading snapshot: archive/tar: invalid tar header');
    }
    if (!['meta.json', 'state.bin', 'SHA256SUMS', 'SHA256SUMS.sealed'].includes(name)) {
      throw wrong(`unexpected file ${JSON.stringify(name)} in snapshot`);
    }
    if (at + 512 + size > tar.length) throw wrong('failed to read or write snapshot data: unexpected EOF');
    const content = tar.subarray(at + 512, at + 512 + size);
    if (facts.openbao && name !== 'state.bin' && size > small) {
      throw wrong('failed to read or write snapshot data: unexpected EOF');
    }
    members.set(name, content);
    at += 512 + Math.ceil(size / 512) * 512;
  }
}

function openChecksums(blob: Buffer | undefined, unsealKey: Uint8Array): Uint8Array | undefined {
  const sealed = blob && readBlob(blob);
  return sealed && openBytes(unsealKey, sealed);
}

function readEntries(state: Buffer): RawEntry[] {
  const entries: RawEntry[] = [];
  for (let at = 0; at < state.length;) {
    const [length, start] = readVarint(state, at);
    const end = start + length;
    let key = '';
    let value: Uint8Array = new Uint8Array();
    for (let field = start; field < end;) {
      const tag = state[field] as number;
      const [size, from] = readVarint(state, field + 1);
      const bytes = state.subarray(from, from + size);
      if (tag === 0x0a) key = bytes.toString();
      else if (tag === 0x12) value = bytes;
      field = from + size;
    }
    entries.push({ key, value });
    at = end;
  }
  return entries;
}

function entryRecord({ key, value }: RawEntry): Buffer {
  return delimited(Buffer.concat([bytesField(1, Buffer.from(key)), bytesField(2, value)]));
}

function tarMember(name: string, content: Uint8Array, modifiedMs: number): Buffer {
  const header = Buffer.alloc(512);
  const octal = (value: number, width: number): string => value.toString(8).padStart(width, '0');
  header.write(name, 0);
  header.write(`${octal(0o600, 7)}\0${octal(0, 7)}\0${octal(0, 7)}\0${octal(content.length, 11)}\0`, 100);
  header.write(`${octal(Math.floor(modifiedMs / 1000), 11)}\0        0`, 136);
  header.write('ustar\x0000', 257);
  header.write(`${octal(0, 7)}\0${octal(0, 7)}\0`, 329);
  let sum = 0;
  for (const byte of header) sum += byte;
  header.write(`${octal(sum, 6)}\0 `, 148);
  return Buffer.concat([header, content, Buffer.alloc((512 - (content.length % 512)) % 512)]);
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
