import { type BodyReader, ChunkedBody, LengthBody } from './body-reader.ts';
import { ByteQueue } from './byte-queue.ts';
import { BrokenBody, HttpError, malformed } from './http-error.ts';
import { parseHead, type RequestHead } from './parse-head.ts';

export interface RequestLimits {
  /** Go's limit of 1 MiB, and its tolerance. */
  readonly headBytes: number;
  /** How many bytes of a body are read before the request is handed over incomplete. */
  readonly bodyBytes: (target: string) => number;
}

export interface ReadRequest {
  readonly head: RequestHead;
  readonly body: Uint8Array;
  /** False if the body was longer than the limit. */
  readonly complete: boolean;
}

/** What comes next on a connection. */
export type ReadStep =
  | { readonly kind: 'request'; readonly request: ReadRequest }
  /** The client waits for `100 Continue` before it sends the body. */
  | { readonly kind: 'continue' }
  | { readonly kind: 'rejected'; readonly error: HttpError }
  | { readonly kind: 'broken'; readonly head: RequestHead; readonly text: string }
  /** Nothing until more bytes arrive. */
  | undefined;

const lineFeed = 0x0a;
const carriageReturn = 0x0d;
const noBody = new Uint8Array();
/** The size limit of a request head that is cached. */
const maxCachedBytes = 2048;

/** Parses consecutive requests from bytes. It never throws, and stops after an invalid request. */
export class RequestReader {
  readonly #queue: ByteQueue = new ByteQueue();
  readonly #limits: RequestLimits;
  #scanned = 0;
  #head: RequestHead | undefined;
  #body: BodyReader | undefined;
  #done = false;
  #last: { readonly bytes: Buffer; readonly head: RequestHead } | undefined;

  constructor(limits: RequestLimits) {
    this.#limits = limits;
  }

  /** The number of buffered bytes. */
  get waiting(): number {
    return this.#queue.length;
  }

  /** Whether it is inside a head, inside a body, or between requests. */
  get place(): 'between' | 'head' | 'body' {
    if (this.#head !== undefined) return 'body';
    return this.#queue.length > 0 ? 'head' : 'between';
  }

  push(chunk: Uint8Array): void {
    if (!this.#done) this.#queue.push(chunk);
  }

  next(): ReadStep {
    if (this.#done) return undefined;
    try {
      return this.#head === undefined ? this.#readHead() : this.#readBody(this.#head);
    } catch (error) {
      const head = this.#head;
      this.stop();
      if (error instanceof HttpError) return { kind: 'rejected', error: error };
      if (error instanceof BrokenBody && head) return { kind: 'broken', head, text: error.text };
      throw error;
    }
  }

  /** Called when the client has closed its side. Returns what remains of an incomplete request. */
  end(): ReadStep {
    const head = this.#head;
    const text = this.#body?.endedEarly ?? 'unexpected EOF';
    const inHead = this.place === 'head';
    this.stop();
    if (head) return { kind: 'broken', head, text };
    return inHead ? { kind: 'rejected', error: malformed } : undefined;
  }

  /** Stops reading. */
  stop(): void {
    this.#done = true;
    this.#head = undefined;
    this.#body = undefined;
    this.#queue.clear();
  }

  #readHead(): ReadStep {
    const end = this.#endOfHead();
    if (end === -1) {
      if (this.#queue.length > this.#limits.headBytes) throw new HttpError(431);
      return undefined;
    }
    if (end > this.#limits.headBytes) throw new HttpError(431);
    this.#scanned = 0;
    const head = this.#parse(this.#queue.take(end));
    if (head.expect === 'something else') throw new HttpError(417);
    const { body } = head;
    if (body.kind === 'none') return request(head, noBody, true);
    const max = this.#limits.bodyBytes(head.target);
    this.#head = head;
    this.#body = body.kind === 'length' ? new LengthBody(body.length, max) : new ChunkedBody(max);
    return head.expect === 'continue' ? { kind: 'continue' } : this.#readBody(head);
  }

  /** Parsed heads are cached, because clients often send identical requests. */
  #parse(bytes: Buffer): RequestHead {
    if (this.#last?.bytes.equals(bytes)) return this.#last.head;
    const head = parseHead(bytes);
    if (bytes.length <= maxCachedBytes) this.#last = { bytes: Buffer.from(bytes), head };
    return head;
  }

  #readBody(head: RequestHead): ReadStep {
    const body = this.#body as BodyReader;
    if (!body.read(this.#queue)) return undefined;
    const bytes = body.bytes.take(body.bytes.length);
    const complete = bytes.length < this.#limits.bodyBytes(head.target);
    if (complete) {
      this.#head = undefined;
      this.#body = undefined;
    } else this.stop();
    return request(head, bytes, complete);
  }

  /** The end of the empty line. Lines may end with a bare line feed. */
  #endOfHead(): number {
    const queue = this.#queue;
    const first = queue.byteAt(0);
    if (first === lineFeed || (first === carriageReturn && queue.byteAt(1) === lineFeed)) throw malformed;
    for (let at = queue.indexOf(lineFeed, this.#scanned); at !== -1; at = queue.indexOf(lineFeed, at + 1)) {
      const next = queue.byteAt(at + 1);
      if (next === lineFeed) return at + 2;
      if (next === carriageReturn && queue.byteAt(at + 2) === lineFeed) return at + 3;
      if (next === undefined || (next === carriageReturn && queue.byteAt(at + 2) === undefined)) {
        this.#scanned = at;
        return -1;
      }
    }
    this.#scanned = queue.length;
    return -1;
  }
}

function request(head: RequestHead, body: Uint8Array, complete: boolean): ReadStep {
  return { kind: 'request', request: { head, body, complete } };
}
