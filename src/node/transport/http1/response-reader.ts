import { TransportTooLarge } from '../../../http/transport.ts';
import { headerLimitAdvice, maxHeadBytes } from '../header-limit.ts';
import { ChunkLines } from './chunk-lines.ts';
import { InvalidResponse, PrematureClose } from './response-errors.ts';
import { ResponseHead } from './response-head.ts';

const beginning = 'HTTP/1.';
const headEnd = Buffer.from('\r\n\r\n');
const lineFeed = 10;

/**
 * Parses one response from the data of a connection, however that data is split. It copies the bytes that it
 * retains, because the connection reuses its buffer.
 */
export class ResponseReader {
  readonly #method: string;
  readonly #maxBytes: number;
  #head: ResponseHead | undefined;
  #headBytes = 0;
  #chunkLines: ChunkLines | undefined;
  /** The bytes of a head that is not complete yet. */
  #partialHead: Buffer | undefined;
  readonly #bodyParts: Buffer[] = [];
  #bodyBytes = 0;
  /** The number of bytes that remain in the body, or in its current chunk. */
  #remainingBytes = 0;

  constructor(method: string, maxBytes: number) {
    this.#method = method;
    this.#maxBytes = maxBytes;
  }

  /** The head, once `read` has returned true. */
  get head(): ResponseHead {
    return this.#head as ResponseHead;
  }

  /**
   * Consumes the next bytes, or `null` when the connection has ended. It returns true once the response is
   * complete, and throws if the response is truncated, invalid or followed by extra bytes.
   */
  read(data: Buffer | null): boolean {
    if (data === null) {
      if (this.#remainingBytes === Number.POSITIVE_INFINITY) return true;
      throw new PrematureClose();
    }
    const bytes = this.#partialHead === undefined ? data : Buffer.concat([this.#partialHead, data]);
    this.#partialHead = undefined;
    const at = this.#head === undefined ? this.#readHead(bytes) : 0;
    if (this.#head === undefined) return false;
    const end = this.#head.length === undefined ? this.#readChunks(bytes, at) : this.#take(bytes, at);
    if (end === undefined) return false;
    if (end < bytes.length) throw new InvalidResponse('is followed by unexpected bytes');
    return true;
  }

  /** Returns the body. Call it before the buffer that was last passed to `read` is reused. */
  text(): string {
    const bodyParts = this.#bodyParts;
    return (bodyParts.length === 1 ? (bodyParts[0] as Buffer) : Buffer.concat(bodyParts)).toString();
  }

  /** Reads the head, skipping interim (1xx) responses, and returns the offset at which the body begins. */
  #readHead(bytes: Buffer): number {
    for (let at = 0; ;) {
      const end = bytes.indexOf(headEnd, at);
      const head = (end < 0 ? bytes.length : end + headEnd.length) - at;
      if (this.#headBytes + head > maxHeadBytes)
        throw new InvalidResponse('has a head of more than 64 kB', headerLimitAdvice);
      if (end < 0) {
        checkPartialHead(bytes.toString('latin1', at));
        this.#partialHead = Buffer.from(bytes.subarray(at));
        return at;
      }
      this.#headBytes += head;
      const read = new ResponseHead(bytes.toString('latin1', at, end + 2), this.#method);
      at = end + headEnd.length;
      if (read.status < 200) {
        if (read.status === 101 || read.keepAliveMs === 0)
          throw new InvalidResponse('changes or ends the protocol');
        // This is an interim response, and the final one is still to come.
        continue;
      }
      this.#head = read;
      this.#expect(read.length ?? 0);
      return at;
    }
  }

  #expect(bytes: number): void {
    this.#remainingBytes = bytes;
    this.#checkSize(bytes === Number.POSITIVE_INFINITY ? 0 : bytes);
  }

  #checkSize(more: number): void {
    if (this.#bodyBytes + more > this.#maxBytes) throw new TransportTooLarge(this.#maxBytes);
  }

  /**
   * Consumes the available bytes of the body or chunk. Returns the offset of its end, or `undefined` if more
   * bytes are needed.
   */
  #take(bytes: Buffer, at: number): number | undefined {
    const end = Math.min(at + this.#remainingBytes, bytes.length);
    this.#remainingBytes -= end - at;
    const data = bytes.subarray(at, end);
    const isLast = this.#remainingBytes === 0 && this.head.length !== undefined;
    if (end > at) this.#bodyParts.push(isLast ? data : Buffer.from(data));
    this.#bodyBytes += end - at;
    this.#checkSize(0);
    return this.#remainingBytes === 0 ? end : undefined;
  }

  #readChunks(bytes: Buffer, begin: number): number | undefined {
    this.#chunkLines ??= new ChunkLines();
    for (let at = begin; ;) {
      const end = this.#take(bytes, at);
      if (end === undefined || end === bytes.length) return undefined;
      at = bytes.indexOf(lineFeed, end) + 1 || bytes.length;
      const size = this.#chunkLines.read(bytes.toString('latin1', end, at));
      if (size === undefined) return at;
      this.#expect(size);
    }
  }
}

/** Rejects text that cannot become a valid head, instead of waiting for an end that may never arrive. */
function checkPartialHead(text: string): void {
  if (!beginning.startsWith(text.slice(0, beginning.length))) {
    throw new InvalidResponse('has a status line or a header that is not valid');
  }
  if (/\r[^\n]|[^\r]\n/.test(text)) throw new InvalidResponse('has a line that does not end with CR LF');
}
