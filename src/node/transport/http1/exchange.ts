import { isBackground } from '../../../core/background.ts';
import { RequestTimer } from '../../../http/request-timer.ts';
import type { TransportRequest, TransportResponse } from '../../../http/transport.ts';
import { maxStringLength } from '../text-body.ts';
import type { ResponseHead } from './response-head.ts';
import { ResponseReader } from './response-reader.ts';

/** The caller that is waiting for a response. */
export interface ResponseWaiter {
  resolve(response: TransportResponse): void;
  reject(reason: unknown): void;
  /** The pool is notified after a timeout, or when the caller aborts. */
  readonly pool: { cancel(exchange: Exchange, reason: unknown): void };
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
  /** True if the request must not keep the process alive. */
  readonly isBackground: boolean;
  isSent = false;
  /** The number of responses that its address had sent when the request was written. */
  responsesBefore = 0;
  readonly #reader: ResponseReader;
  readonly #waiter: ResponseWaiter;
  readonly #timer: RequestTimer;

  constructor(bytes: string, request: TransportRequest, waiter: ResponseWaiter) {
    const { method, timeoutMs, totalTimeoutMs, signal, onStall, maxTextBytes = maxStringLength } = request;
    this.bytes = bytes;
    this.isBackground = isBackground(signal);
    this.encoding = request.body === undefined ? 'latin1' : 'utf8';
    this.#waiter = waiter;
    this.#reader = new ResponseReader(method, Math.min(maxTextBytes, maxStringLength));
    this.#timer = new RequestTimer({
      timeoutMs,
      totalTimeoutMs,
      signal,
      onStall,
      firstStallMs: request.firstStallMs,
      onUnsentAbort: request.onUnsentAbort,
      abort: reason => {
        waiter.reject(reason);
        waiter.pool.cancel(this, reason);
      },
      isUnsent: () => !this.isSent,
    });
  }

  /** Starts its timeouts. */
  begin(): void {
    this.#timer.refresh();
  }

  /**
   * Consumes bytes of the response, or `null` when the connection has ended. Returns the head once the
   * response is complete, and throws if it is invalid.
   */
  read(bytes: Buffer | null): ResponseHead | undefined {
    if (this.#reader.read(bytes)) return this.#reader.head;
    this.#timer.refresh();
    return undefined;
  }

  /** Delivers the response to the caller, and returns its body. */
  finish(): string {
    this.#timer.stop();
    const { head } = this.#reader;
    const text = this.#reader.text();
    this.#waiter.resolve({
      status: head.status,
      header: name => head.header(name),
      text: async () => text,
      stream: noStream,
    });
    return text;
  }

  fail(reason: unknown): void {
    this.#timer.stop();
    this.#waiter.reject(reason);
  }
}

function noStream(): never {
  throw new Error('a request with "streams: false" has no stream');
}
