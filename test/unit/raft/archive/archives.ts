// Real archives, and archives put together by hand to be wrong in exactly one way. Nothing here uses the code under test.
import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { SnapshotFlavor } from '../../../../src/raft/archive/index.ts';

export interface Fixture {
  readonly file: string;
  readonly flavor: SnapshotFlavor;
  readonly server: string;
  readonly takenAt: string;
  readonly index: number;
  readonly term: number;
  readonly shares: number;
  readonly threshold: number;
  readonly sha256: string;
  readonly bytes: Uint8Array;
  readonly unsealKey: Uint8Array;
  readonly nonce: Uint8Array;
  /** What `vault operator raft snapshot inspect` prints. */
  readonly inspected: { readonly depth2: InspectOutput; readonly depth3core: InspectOutput };
}

export interface InspectOutput {
  readonly Meta: {
    readonly ID: string;
    readonly Size: number;
    readonly Index: number;
    readonly Term: number;
    readonly Version: number;
  };
  readonly StatsKV: readonly { readonly Name: string; readonly Count: number; readonly Size: number }[];
  readonly TotalCountKV: number;
  readonly TotalSizeKV: number;
}

const folder = new URL('./fixtures/', import.meta.url);
const hex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));

export const fixtures: readonly Fixture[] = (
  JSON.parse(readFileSync(new URL('fixtures.json', folder), 'utf8')) as (Fixture & {
    readonly unsealKey: string;
    readonly nonce: string;
  })[]
).map(record => ({
  ...record,
  bytes: new Uint8Array(readFileSync(new URL(record.file, folder))),
  unsealKey: hex(record.unsealKey),
  nonce: hex(record.nonce),
  inspected: JSON.parse(readFileSync(new URL(record.file.replace('.snap', '.inspect.json'), folder), 'utf8')),
}));

export function fixture(flavor: SnapshotFlavor): Fixture {
  const found = fixtures.find(one => one.flavor === flavor);
  if (found === undefined) throw new Error(`no fixture of ${flavor}`);
  return found;
}

/** A file for {@link tarOf}. Omitted fields are written as Go writes them. */
export interface TarFile {
  readonly name: string;
  readonly data: Uint8Array;
  readonly type?: string;
  /** Written into the header instead of the true size. */
  readonly size?: string;
  readonly checksum?: string;
}

/** The files of an archive as it was taken. */
export function filesOf(archive: Uint8Array): TarFile[] {
  const tar = gunzipSync(archive);
  const files: TarFile[] = [];
  for (let at = 0; tar[at] !== 0;) {
    const name = tar.toString('latin1', at, tar.indexOf(0, at));
    const bytes = Number.parseInt(tar.toString('latin1', at + 124, at + 135), 8);
    files.push({ name, data: new Uint8Array(tar.subarray(at + 512, at + 512 + bytes)) });
    at += 512 + Math.ceil(bytes / 512) * 512;
  }
  return files;
}

export function tarHeaderOf(file: TarFile): Buffer {
  const header = Buffer.alloc(512);
  header.write(file.name, 0);
  header.write('0000600\u00000000000\u00000000000\u0000', 100, 'latin1');
  header.write(file.size ?? `${file.data.length.toString(8).padStart(11, '0')}\u0000`, 124, 'latin1');
  header.write('00000000000\u0000        ', 136, 'latin1');
  header.write(file.type ?? '0', 156, 'latin1');
  header.write('ustar\u000000', 257, 'latin1');
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(file.checksum ?? `${sum.toString(8).padStart(6, '0')}\u0000 `, 148, 'latin1');
  return header;
}

export const tarEnd: Buffer = Buffer.alloc(1024);

export function tarOf(files: readonly TarFile[], end: Uint8Array = tarEnd): Buffer {
  const parts = files.flatMap(file => {
    return [tarHeaderOf(file), file.data, Buffer.alloc((512 - (file.data.length % 512)) % 512)];
  });
  return Buffer.concat([...parts, end]);
}

export function archiveOf(files: readonly TarFile[], end?: Uint8Array): Uint8Array {
  return new Uint8Array(gzipSync(tarOf(files, end)));
}

/** Returns seeded integers below `below` (xorshift). */
export function randomNumbers(seed: number): (below: number) => number {
  let state = (seed | 0) ^ 0x9e3779b9 || 1;
  return below => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % below;
  };
}

/** `bytes` in pieces of at most `length`. */
export function* inPieces(bytes: Uint8Array, length: number): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += length) yield bytes.subarray(at, at + length);
}
