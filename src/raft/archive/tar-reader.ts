import { DamagedArchiveError, type TruncatedWithin } from './problem.ts';

/** A file in the tar, as its header describes it. */
export interface TarMember {
  readonly name: string;
  readonly bytes: number;
  /** The type flag: `0` is a regular file. */
  readonly type: string;
  /** Seconds since 1970. */
  readonly modifiedAt: number;
}

/**
 * Receives one file: `data` is called for each chunk, which must not be retained, and then `end` is called.
 */
export interface MemberSink {
  data(bytes: Uint8Array): void;
  end(): void;
}

/** The inner layer: a tar (POSIX ustar, with PAX or GNU sizes past 8 GiB), read as it arrives. */
export interface TarReader {
  push(bytes: Uint8Array): void;
  truncatedWithin(): TruncatedWithin | undefined;
  /** The file that is being read. */
  readonly member: string | undefined;
  /** The number of bytes read so far. */
  readonly offset: number;
}

const blockBytes = 512;
const maxPaxBytes = 8192;
/** Trailing zeros are allowed up to this size, because GNU tar pads an archive to a multiple of 10 KiB. */
const maxPaddingBytes = 1 << 20;

const Part = { header: 0, data: 1, padding: 2, lastBlock: 3, end: 4 } as const;
type Part = (typeof Part)[keyof typeof Part];

export function tarReader(options: {
  readonly open: (member: TarMember) => MemberSink;
  /** Returns the current offset in the compressed archive, for reporting trailing bytes. */
  readonly archiveOffset: () => number;
}): TarReader {
  const { open, archiveOffset } = options;
  const block = new Uint8Array(blockBytes);
  let part: Part = Part.header;
  let offset = 0;
  let filled = 0;
  let left = 0;
  let padding = 0;
  let member: string | undefined;
  let sink: MemberSink | undefined;
  let headers = 0;
  let pax: PaxOverrides = {};

  function readHeader(header: Uint8Array): void {
    const unpackedOffset = offset - blockBytes;
    if (isZero(header)) {
      if (headers === 0) throw new DamagedArchiveError({ code: 'not-tar' });
      part = part === Part.lastBlock ? Part.end : Part.lastBlock;
      return;
    }
    if (part === Part.lastBlock || !checksumMatches(header)) {
      const tar = headers > 0 || text(header, 257, 5) === 'ustar';
      throw new DamagedArchiveError(tar ? { code: 'tar-checksum', unpackedOffset } : { code: 'not-tar' });
    }
    headers++;
    const reject = (detail: string): never => {
      throw new DamagedArchiveError({ code: 'tar-header', detail, unpackedOffset });
    };
    const type = String.fromCharCode(header[156] || 0x30);
    const bytes = pax.size ?? sizeField(header) ?? reject('its size is not a number');
    const prefix = text(header, 257, 6) === 'ustar' ? text(header, 345, 155) : '';
    const name = pax.path ?? (prefix === '' ? '' : `${prefix}/`) + text(header, 0, 100);
    left = bytes;
    padding = (blockBytes - (bytes % blockBytes)) % blockBytes;
    part = Part.data;
    if (type === 'x') {
      if (bytes > maxPaxBytes) reject('its extended attributes are too long');
      sink = paxSink(bytes, overrides => {
        pax = overrides ?? reject('its extended attributes cannot be read');
      });
    } else {
      pax = {};
      if (type === 'L' || type === 'K') reject('it declares a long name, which no snapshot file has');
      member = name;
      sink = open({ name, bytes, type, modifiedAt: Number.parseInt(text(header, 136, 12), 8) || 0 });
    }
    if (left === 0) endMember();
  }

  function endMember(): void {
    const ended = sink;
    sink = undefined;
    part = padding > 0 ? Part.padding : Part.header;
    left = padding;
    if (part === Part.header) member = undefined;
    ended?.end();
  }

  function push(bytes: Uint8Array): void {
    let at = 0;
    while (at < bytes.length) {
      const available = bytes.length - at;
      if (part === Part.data) {
        const run = Math.min(left, available);
        offset += run;
        left -= run;
        sink?.data(run === bytes.length ? bytes : bytes.subarray(at, at + run));
        at += run;
        if (left === 0) endMember();
      } else if (part === Part.padding) {
        const run = Math.min(left, available);
        offset += run;
        left -= run;
        at += run;
        if (left === 0) {
          part = Part.header;
          member = undefined;
        }
      } else if (part === Part.end) {
        offset += available;
        padding += available;
        if (padding > maxPaddingBytes || !isZero(bytes.subarray(at))) {
          throw new DamagedArchiveError({
            code: 'trailing-bytes',
            after: 'tar',
            archiveOffset: archiveOffset(),
          });
        }
        at = bytes.length;
      } else {
        const run = Math.min(blockBytes - filled, available);
        block.set(bytes.subarray(at, at + run), filled);
        filled += run;
        offset += run;
        at += run;
        if (filled === blockBytes) {
          filled = 0;
          readHeader(block);
        }
      }
    }
  }

  return {
    push,
    truncatedWithin() {
      if (part === Part.data) return 'tar-member';
      if (part === Part.padding) return 'tar-padding';
      if (part === Part.lastBlock) return 'tar-end';
      if (part === Part.header) return filled > 0 ? 'tar-header' : 'tar-end';
      return undefined;
    },
    get member(): string | undefined {
      return member;
    },
    get offset(): number {
      return offset;
    },
  };
}

function isZero(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) if (bytes[at] !== 0) return false;
  return true;
}

/**
 * Reads a NUL-terminated string. Each non-ASCII byte becomes one character, which is enough because the
 * expected names are ASCII.
 */
function text(block: Uint8Array, start: number, length: number): string {
  let result = '';
  for (let at = start; at < start + length && block[at] !== 0; at++) {
    result += String.fromCharCode(block[at] as number);
  }
  return result;
}

function octal(block: Uint8Array, start: number, length: number): number | undefined {
  const digits = text(block, start, length).trim();
  return /^[0-7]{1,12}$/.test(digits) ? Number.parseInt(digits, 8) : undefined;
}

/** Reads the size, which is in octal digits or, if the highest bit is set, a big-endian binary number. */
function sizeField(block: Uint8Array): number | undefined {
  if (block[124] !== 0x80) return octal(block, 124, 12);
  let size = 0;
  for (let at = 125; at < 136; at++) size = size * 256 + (block[at] as number);
  return Number.isSafeInteger(size) ? size : undefined;
}

/** The checksum is the sum of all header bytes, with the checksum field itself counted as spaces. */
function checksumMatches(block: Uint8Array): boolean {
  let sum = 8 * 0x20;
  for (let at = 0; at < blockBytes; at++) if (at < 148 || at >= 156) sum += block[at] as number;
  return octal(block, 148, 8) === sum;
}

interface PaxOverrides {
  readonly size?: number;
  readonly path?: string;
}

function paxSink(bytes: number, done: (overrides: PaxOverrides | undefined) => void): MemberSink {
  const buffer = new Uint8Array(bytes);
  let filled = 0;
  return {
    data(run) {
      buffer.set(run, filled);
      filled += run.length;
    },
    end: () => done(parsePax(buffer)),
  };
}

/** Parses PAX records of the form `<length> <key>=<value>\n`, where the length covers the entire record. */
function parsePax(bytes: Uint8Array): PaxOverrides | undefined {
  const decoder = new TextDecoder();
  const overrides: { size?: number; path?: string } = {};
  for (let at = 0; at < bytes.length;) {
    const record = /^([1-9]\d{0,3}) /.exec(decoder.decode(bytes.subarray(at, at + 5)));
    const length = Number(record?.[1]);
    if (!record || at + length > bytes.length || bytes[at + length - 1] !== 0x0a) return undefined;
    const [, key, value = ''] =
      /^([^=]*)=(.*)$/s.exec(decoder.decode(bytes.subarray(at + record[0].length, at + length - 1))) ?? [];
    if (key === 'path') overrides.path = value;
    if (key === 'size') {
      overrides.size = Number(value);
      if (!/^\d+$/.test(value) || !Number.isSafeInteger(overrides.size)) return undefined;
    }
    at += length;
  }
  return overrides;
}
