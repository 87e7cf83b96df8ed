import { ByteQueue } from './byte-queue.ts';
import { BrokenBody } from './http-error.ts';

/** Reads one request body from the queue. */
export interface BodyReader {
  /** Returns true when the body is complete. Throws a {@link BrokenBody}. */
  read(queue: ByteQueue): boolean;
  /** The body. It can be taken once. */
  readonly bytes: ByteQueue;
  /** The error that the handler gets if the client disconnects before the body is complete. */
  readonly endedEarly: string;
}

const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const maxLineBytes = 4096;
const maxTrailerBytes = 4096;
/** How many bytes of chunk headers a body may have. */
const maxOverhead = 16 * 1024;

/** Takes at most `max` bytes. The rest stays in the queue, and the connection is not used again. */
export class LengthBody implements BodyReader {
  readonly bytes: ByteQueue = new ByteQueue();
  readonly endedEarly = 'unexpected EOF';
  readonly #wanted: number;

  constructor(wanted: number, max: number) {
    this.#wanted = Math.min(wanted, max);
  }

  read(queue: ByteQueue): boolean {
    this.bytes.push(queue.take(this.#wanted - this.bytes.length));
    return this.bytes.length === this.#wanted;
  }
}

/** Reads chunks as strictly as Go does: no bare line feeds, no signs, at most 16 digits. */
export class ChunkedBody implements BodyReader {
  readonly bytes: ByteQueue = new ByteQueue();
  readonly #most: number;
  #state: 'size' | 'data' | 'data end' | 'trailer' = 'size';
  #left = 0;
  #overhead = 0;

  constructor(max: number) {
    this.#most = max;
  }

  get endedEarly(): string {
    return this.#state === 'trailer' ? 'http: unexpected EOF reading trailer' : 'unexpected EOF';
  }

  read(queue: ByteQueue): boolean {
    for (;;) {
      switch (this.#state) {
        case 'size':
          if (!this.#readSize(queue)) return false;
          break;
        case 'data': {
          const part = queue.take(this.#left);
          this.bytes.push(part);
          this.#left -= part.length;
          if (this.bytes.length >= this.#most) return true;
          if (this.#left > 0) return false;
          this.#state = 'data end';
          break;
        }
        case 'data end':
          if (queue.length < 2) return false;
          if (queue.byteAt(0) !== carriageReturn || queue.byteAt(1) !== lineFeed)
            throw new BrokenBody('malformed chunked encoding');
          queue.take(2);
          this.#state = 'size';
          break;
        case 'trailer':
          return readTrailer(queue);
      }
    }
  }

  #readSize(queue: ByteQueue): boolean {
    const end = queue.indexOf(lineFeed, 0);
    if (end === -1 ? queue.length >= maxLineBytes : end >= maxLineBytes - 1)
      throw new BrokenBody('header line too long');
    if (end === -1) return false;
    if (end === 0 || queue.byteAt(end - 1) !== carriageReturn)
      throw new BrokenBody('chunked line ends with bare LF');
    const line = queue.take(end + 1).toString('latin1', 0, end - 1);
    const size = parseSize(line);
    this.#overhead = Math.max(0, this.#overhead + line.length + 2 - 16 - 2 * size);
    if (this.#overhead > maxOverhead) throw new BrokenBody('chunked encoding contains too much non-data');
    this.#left = size;
    this.#state = size === 0 ? 'trailer' : 'data';
    return true;
  }
}

function parseSize(line: string): number {
  const semicolon = line.indexOf(';');
  const digits = (semicolon === -1 ? line : line.slice(0, semicolon)).replace(/[ \t]+$/, '');
  if (digits === '') throw new BrokenBody('empty hex number for chunk length');
  const valid = /^[0-9A-Fa-f]*/.exec(digits)?.[0].length ?? 0;
  if (valid < Math.min(digits.length, 16)) throw new BrokenBody('invalid byte in chunk length');
  if (digits.length > 16) throw new BrokenBody('http chunk length too large');
  return Number.parseInt(digits, 16);
}

/** Skips the lines after the last chunk. */
function readTrailer(queue: ByteQueue): boolean {
  if (queue.length < 2) return false;
  if (queue.byteAt(0) === carriageReturn && queue.byteAt(1) === lineFeed) {
    queue.take(2);
    return true;
  }
  const end = endOfLines(queue);
  if (end === -1) {
    if (queue.length < maxTrailerBytes) return false;
    throw new BrokenBody('http: suspiciously long trailer after chunked body');
  }
  for (const line of queue.take(end).toString('latin1').split(/\r?\n/)) {
    if (line !== '' && !/^[^:]+:/.test(line))
      throw new BrokenBody(`malformed MIME header: missing colon: ${JSON.stringify(line)}`);
  }
  return true;
}

function endOfLines(queue: ByteQueue): number {
  for (
    let at = queue.indexOf(lineFeed, 0);
    at !== -1 && at < maxTrailerBytes;
    at = queue.indexOf(lineFeed, at + 1)
  ) {
    if (queue.byteAt(at + 1) === carriageReturn && queue.byteAt(at + 2) === lineFeed) return at + 3;
  }
  return -1;
}
