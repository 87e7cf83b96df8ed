import { RequestTimer } from '../../../http/request-timer.ts';
import type { TransportRequest, TransportResponse } from '../../../http/transport.ts';
import { longestText } from '../text-body.ts';
import type { AnswerHead } from './answer-head.ts';
import { AnswerReader } from './answer-reader.ts';

/** The caller that is waiting for a response. */
export interface Asker {
  resolve(response: TransportResponse): void;
  reject(reason: unknown): void;
  /** The pool is notified after a timeout, or when the caller aborts. */
  readonly pool: { gaveUp(exchange: Exchange, reason: unknown): void };
}

/** The part of a connection that the pool needs to cancel the request on it. */
interface AssignedConnection {
  readonly isOpen: boolean;
  close(): void;
}

/** One request and its response. It settles once, with the complete response or with an error. */
export class Exchange {
  /** The serialized request: head and body. */
  readonly bytes: string;
  /** `latin1` is faster than UTF-8, and gives the same bytes for ASCII text. */
  readonly encoding: 'latin1' | 'utf8';
  /** The connection that the request is assigned to, or `undefined` while it waits for one. */
  connection: AssignedConnection | undefined;
  isSent = false;
  readonly #answer: AnswerReader;
  readonly #asker: Asker;
  readonly #timer: RequestTimer;

  constructor(bytes: string, request: TransportRequest, asker: Asker) {
    const { method, timeoutMs, totalTimeoutMs, signal, maxTextBytes = longestText } = request;
    this.bytes = bytes;
    this.encoding = request.body === undefined ? 'latin1' : 'utf8';
    this.#asker = asker;
    this.#answer = new AnswerReader(method, Math.min(maxTextBytes, longestText));
    this.#timer = new RequestTimer({
      timeoutMs,
      totalTimeoutMs,
      signal,
      breakOff: reason => {
        asker.reject(reason);
        asker.pool.gaveUp(this, reason);
      },
      isUnsent: () => !this.isSent,
    });
  }

  /** Starts its timeouts. */
  begin(): void {
    this.#timer.again();
  }

  /**
   * Consumes bytes of the response, or `null` when the connection has ended. Returns the head once the
   * response is complete, and throws if it is invalid.
   */
  read(bytes: Buffer | null): AnswerHead | undefined {
    if (this.#answer.read(bytes)) return this.#answer.head;
    this.#timer.again();
    return undefined;
  }

  /** Delivers the response to the caller, and returns its body. */
  finish(): string {
    this.#timer.stop();
    const { head } = this.#answer;
    const text = this.#answer.text();
    this.#asker.resolve({
      status: head.status,
      header: name => head.header(name),
      text: async () => text,
      stream: noStream,
    });
    return text;
  }

  fail(reason: unknown): void {
    this.#timer.stop();
    this.#asker.reject(reason);
  }
}

function noStream(): never {
  throw new Error('a request with "streams: false" has no stream');
}
