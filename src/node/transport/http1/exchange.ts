import { RequestTimer } from '../../../http/request-timer.ts';
import type { TransportRequest, TransportResponse } from '../../../http/transport.ts';
import { longestText } from '../text-body.ts';
import type { AnswerHead } from './answer-head.ts';
import { AnswerReader } from './answer-reader.ts';
import type { Connection } from './connection.ts';

/** Whoever waits for an answer. */
export interface Asker {
  resolve(response: TransportResponse): void;
  reject(reason: unknown): void;
  /** Is called after a timeout, or when the caller aborts. */
  readonly pool: { gaveUp(exchange: Exchange, reason: unknown): void };
}

/** One request and its answer. It ends once: with the whole answer, or with an error. */
export class Exchange {
  /** What is sent: head and body. */
  readonly bytes: string;
  /** Faster than UTF-8, and the same for text without special characters. */
  readonly encoding: 'latin1' | 'utf8';
  /** The connection that carries it; none while it waits for one. */
  connection: Connection | undefined;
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

  /** Takes bytes of the answer, `null` for its end, and returns its head when it is whole. Throws when it is not valid. */
  read(bytes: Buffer | null): AnswerHead | undefined {
    if (this.#answer.read(bytes)) return this.#answer.head;
    this.#timer.again();
    return undefined;
  }

  /** Hands the answer to the caller, and returns its body. */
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
