import { concatBytes } from '../../core/bytes.ts';
import { type Crc32, crc32 as ownCrc32 } from './crc32.ts';
import { InflateError, inflateRaw } from './inflate.ts';
import { DamagedArchiveError, problem, type SnapshotProblem, type TruncatedWithin } from './problem.ts';

/** The outer layer: exactly one gzip stream (RFC 1952), read as it arrives. */
export interface GzipReader {
  /** Consumes a chunk. Throws {@link DamagedArchiveError} if the damage makes the rest of the stream unreadable. */
  push(bytes: Uint8Array): void;
  /** Returns the part in which the input was truncated, or `undefined` if the stream is complete. */
  truncatedWithin(): TruncatedWithin | undefined;
  /** False when all data is in stored blocks, as OpenBao from 2.6 on writes it. */
  readonly compressed: boolean;
}

const Part = { header: 0, data: 1, trailer: 2, end: 3 } as const;

/** A real header stays far below this size, even with a name, a comment and an extra field. */
const maxHeaderBytes = 4096;

export function gzipReader(options: {
  readonly emit: (bytes: Uint8Array) => void;
  readonly report: (problem: SnapshotProblem) => void;
  readonly crc32?: Crc32 | undefined;
}): GzipReader {
  const { emit, report, crc32 = ownCrc32 } = options;
  let part: (typeof Part)[keyof typeof Part] = Part.header;
  let offset = 0;
  let buffered: Uint8Array = new Uint8Array(0);
  let claimsCompression = false;
  let actualCrc = 0;
  let actualLength = 0;

  const inflate = inflateRaw(bytes => {
    actualCrc = crc32(bytes, actualCrc);
    actualLength = (actualLength + bytes.length) % 2 ** 32;
    emit(bytes);
  });

  /** Appends `bytes` to the buffer, which never holds more than a small part of a chunk. */
  function appendToBuffer(bytes: Uint8Array): void {
    buffered = concatBytes([buffered, bytes]);
  }

  function push(bytes: Uint8Array): void {
    let at = 0;
    while (at < bytes.length) {
      if (part === Part.header) {
        const before = buffered.length;
        appendToBuffer(bytes.subarray(at, at + maxHeaderBytes));
        const length = headerLength(buffered);
        if (length === undefined) {
          at += buffered.length - before;
          offset += buffered.length - before;
          if (buffered.length >= maxHeaderBytes)
            throw new DamagedArchiveError({ code: 'gzip-header', detail: 'it is too long' });
          continue;
        }
        claimsCompression = buffered[8] !== 0 && buffered[9] === 255;
        at += length - before;
        offset += length - before;
        buffered = new Uint8Array(0);
        part = Part.data;
      } else if (part === Part.data) {
        let used: number;
        try {
          used = inflate.push(at === 0 ? bytes : bytes.subarray(at));
        } catch (error) {
          if (!(error instanceof InflateError)) throw error;
          throw new DamagedArchiveError({
            code: 'gzip-data',
            detail: error.message,
            archiveOffset: offset + bytes.length - at,
          });
        }
        at += used;
        offset += used;
        if (inflate.done) part = Part.trailer;
      } else if (part === Part.trailer) {
        const some = bytes.subarray(at, at + 8 - buffered.length);
        appendToBuffer(some);
        at += some.length;
        offset += some.length;
        if (buffered.length === 8) {
          checkTrailer();
          buffered = new Uint8Array(0);
          part = Part.end;
        }
      } else {
        appendToBuffer(bytes.subarray(at, at + 2 - buffered.length));
        if (buffered.length < 2) return;
        throwTrailingData();
      }
    }
  }

  function checkTrailer(): void {
    const view = new DataView(buffered.buffer);
    const crc = view.getUint32(0, true);
    const length = view.getUint32(4, true);
    if (crc !== actualCrc) report(problem({ code: 'gzip-crc', expected: crc, actual: actualCrc }));
    if (length !== actualLength) {
      report(problem({ code: 'gzip-length', expected: length, actual: actualLength }));
    }
    // A compression hint on stored data indicates a damaged header. zlib writes that too, but then also names
    // an operating system. Go, which writes the snapshots, sets neither.
    if (claimsCompression && !inflate.compressed) {
      report(
        problem({ code: 'gzip-header', detail: 'it has a compression hint, but the data is not compressed' }),
      );
    }
  }

  function throwTrailingData(): never {
    const again = buffered[0] === 0x1f && buffered[1] === 0x8b;
    throw new DamagedArchiveError(
      again
        ? { code: 'gzip-concatenated', archiveOffset: offset }
        : { code: 'trailing-bytes', after: 'gzip', archiveOffset: offset },
    );
  }

  return {
    push,
    truncatedWithin() {
      if (part === Part.header) return 'gzip-header';
      if (part === Part.data) return 'gzip-data';
      if (part === Part.trailer) return 'gzip-trailer';
      if (buffered.length > 0) throwTrailingData();
      return undefined;
    },
    get compressed(): boolean {
      return inflate.compressed;
    },
  };
}

const Flag = { text: 1, headerCrc: 2, extra: 4, name: 8, comment: 16, reserved: 0xe0 } as const;

/**
 * Returns the length of the gzip header at the start of `bytes`, or `undefined` if more bytes are needed.
 * Values that no gzip writer produces are rejected, so that a flip of any header bit is detected: servers
 * write flags 0, time 0, compression hint 0 and operating system 255.
 */
function headerLength(bytes: Uint8Array): number | undefined {
  if (bytes[0] !== 0x1f || (bytes.length > 1 && bytes[1] !== 0x8b)) {
    throw new DamagedArchiveError({ code: 'not-gzip', looksLike: looksLike(bytes) });
  }
  if (bytes.length < 10) return undefined;
  const [, , method, flags = 0] = bytes;
  const reject = (detail: string): never => {
    throw new DamagedArchiveError({ code: 'gzip-header', detail });
  };
  if (method !== 8) reject(`unknown compression method ${method}`);
  if ((flags & (Flag.reserved | Flag.text)) !== 0) reject('unexpected flags');
  const time = new DataView(bytes.buffer, bytes.byteOffset).getUint32(4, true);
  if (time !== 0 && (time & (time - 1)) === 0) reject('the time has one flipped bit; servers write 0');
  const hint = bytes[8] as number;
  if (hint !== 0 && hint !== 2 && hint !== 4) reject('unknown compression hint');
  const system = bytes[9] as number;
  if (system > 19 && system !== 255) reject('unknown operating system');

  let at = 10;
  if (flags & Flag.extra) {
    if (bytes.length < at + 2) return undefined;
    at += 2 + (bytes[at] as number) + (bytes[at + 1] as number) * 256;
  }
  for (const text of [Flag.name, Flag.comment]) {
    if (!(flags & text)) continue;
    const end = bytes.indexOf(0, at);
    if (end < 0 || at > bytes.length) return undefined;
    at = end + 1;
  }
  if (flags & Flag.headerCrc) {
    if (bytes.length < at + 2) return undefined;
    const sum = (bytes[at] as number) + (bytes[at + 1] as number) * 256;
    if (sum !== (ownCrc32(bytes.subarray(0, at)) & 0xffff)) reject('its own checksum does not match');
    at += 2;
  }
  return at > bytes.length ? undefined : at;
}

function looksLike(bytes: Uint8Array): 'json' | 'html' | 'tar' | 'unknown' {
  if (bytes[0] === 0x7b) return 'json';
  if (bytes[0] === 0x3c) return 'html';
  if (bytes.length > 8 && new TextDecoder().decode(bytes.subarray(0, 9)) === 'meta.json') return 'tar';
  return 'unknown';
}
