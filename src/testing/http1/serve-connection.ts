import type { Duplex } from 'node:stream';
import { startTimer, stopTimer, unrefTimer } from '../../core/timers.ts';
import type { WireResponse } from '../wire/message.ts';
import type { HttpError } from './http-error.ts';
import type { RequestHead } from './parse-head.ts';
import { type ReadRequest, type ReadStep, type RequestLimits, RequestReader } from './request-reader.ts';
import { continueBytes, type WrittenResponse, writeHttpError, writeResponse } from './write-response.ts';

/** The outcome of a request: a response, or a closed connection, possibly after a partial response. */
type ConnectionOutcome =
  | { readonly kind: 'response'; readonly response: WireResponse }
  | {
      readonly kind: 'cut';
      readonly partial?: { readonly response: WireResponse; readonly bytes: number };
    };

export interface ConnectionOptions {
  readonly limits: RequestLimits;
  /** Handles one request. If it rejects, the connection is closed. The signal fires when the client disconnects. */
  readonly exchange: (
    request: ReadRequest,
    signal: AbortSignal,
  ) => ConnectionOutcome | Promise<ConnectionOutcome>;
  /** Returns the response for a body that is truncated or has invalid framing. */
  readonly brokenBody: (text: string) => WireResponse;
  /** Resets the connection. */
  readonly reset: (error: unknown) => void;
  /** How long to wait before closing, so that the client can read the last response. */
  readonly lingerMs: number;
  /** The time for the `Date` header. Default: the machine's. */
  readonly nowMs?: () => number;
}

/** The connection of one client. */
export interface Connection {
  /** What the connection is waiting for, and for how long. The wait for the first request has the timeout of a head. */
  waiting(nowMs: number): { readonly for: 'nothing' | 'next' | 'head' | 'body'; readonly ms: number };
  /** Closes the connection because the client exceeded a timeout. */
  timeOut(text: string): void;
  /** Closes the connection immediately. */
  destroy(): void;
}

/** The platform's timer, not a fake one that a test may have installed. */
const { setImmediate } = globalThis;

/** How many bytes of pipelined requests are buffered while one request is being served. */
const maxReadAhead = 64 * 1024;

/** Serves the requests of one connection in their order. */
export function serveConnection(socket: Duplex, options: ConnectionOptions): Connection {
  return new ServedConnection(socket, options);
}

class ServedConnection implements Connection {
  readonly #socket: Duplex;
  readonly #options: ConnectionOptions;
  readonly #reader: RequestReader;
  readonly #disconnected: AbortController = new AbortController();
  #responding = false;
  /** Set while the handler of a request is running. */
  #exchanging = false;
  #ended = false;
  #closing = false;
  #served = false;
  /** When the current request, or the wait for it, started. */
  #sinceMs: number = Date.now();

  constructor(socket: Duplex, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#reader = new RequestReader(options.limits);
    socket.on('data', (chunk: Uint8Array) => this.#onData(chunk));
    socket.on('end', () => this.#onEnd());
    // The client has disconnected, and the 'close' event that follows handles that.
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#closing = true;
      this.#reader.stop();
      this.#disconnected.abort();
    });
  }

  waiting(nowMs: number): { readonly for: 'nothing' | 'next' | 'head' | 'body'; readonly ms: number } {
    if (this.#responding || this.#closing) return { for: 'nothing', ms: 0 };
    const ms = nowMs - this.#sinceMs;
    const { place } = this.#reader;
    return { for: place === 'between' ? (this.#served ? 'next' : 'head') : place, ms };
  }

  timeOut(text: string): void {
    if (this.#closing || this.#responding) return;
    const place = this.#reader.place;
    if (place === 'body') this.#respondToBrokenBody(text, undefined);
    else {
      const step = this.#reader.end();
      if (step === undefined) this.destroy();
      else this.#take(step);
    }
  }

  destroy(): void {
    this.#closing = true;
    this.#socket.destroy();
  }

  #onData(chunk: Uint8Array): void {
    if (this.#closing) return;
    if (this.#served && this.#reader.place === 'between') this.#sinceMs = Date.now();
    this.#reader.push(chunk);
    if (!this.#responding) this.#pump();
    else if (this.#reader.waiting > maxReadAhead) this.#socket.pause();
  }

  #onEnd(): void {
    this.#ended = true;
    if (!this.#responding && !this.#closing) this.#pump();
    // A response that is being written is still sent, but a request that has no response yet is aborted.
    else if (this.#exchanging) setImmediate(() => this.#exchanging && this.#disconnected.abort());
  }

  /** Processes buffered input until a request is being served or more bytes are needed. */
  #pump(): void {
    let corked = false;
    while (!this.#responding && !this.#closing) {
      const step = this.#reader.next() ?? (this.#ended ? this.#reader.end() : undefined);
      if (step === undefined) break;
      // The responses to pipelined requests are sent in one write.
      if (!corked && step.kind === 'request' && this.#reader.waiting > 0) {
        corked = true;
        this.#socket.cork();
      }
      this.#take(step);
    }
    if (corked) this.#socket.uncork();
    if (this.#ended && !this.#responding && !this.#closing) this.#finish();
  }

  #take(step: Exclude<ReadStep, undefined>): void {
    switch (step.kind) {
      case 'continue':
        this.#socket.write(continueBytes);
        return;
      case 'rejected':
        this.#reject(step.error);
        return;
      case 'broken':
        this.#respondToBrokenBody(step.text, step.head);
        return;
      case 'request':
        this.#respond(step.request);
    }
  }

  #reject(error: HttpError): void {
    this.#reader.stop();
    this.#socket.write(writeHttpError(error));
    this.#finish();
  }

  #respondToBrokenBody(text: string, head: RequestHead | undefined): void {
    this.#reader.stop();
    // If the body is merely too short, the server does not send `Connection: close`.
    const short = head?.body.kind === 'length';
    const info = { method: 'POST', version: head?.version ?? '1.1', keepAlive: short };
    this.#write(writeResponse(this.#options.brokenBody(text), info));
    this.#finish();
  }

  #respond(request: ReadRequest): void {
    this.#responding = true;
    let outcome: ConnectionOutcome | Promise<ConnectionOutcome>;
    try {
      outcome = this.#options.exchange(request, this.#disconnected.signal);
    } catch (error) {
      this.#reset(error);
      return;
    }
    if (!(outcome instanceof Promise)) {
      this.#send(request, outcome);
      return;
    }
    this.#exchanging = true;
    outcome.then(
      result => {
        this.#exchanging = false;
        if (this.#closing) return;
        this.#send(request, result);
        if (!this.#responding) this.#pump();
      },
      error => {
        this.#exchanging = false;
        if (!this.#closing) this.#reset(error);
      },
    );
  }

  /** Writes a response. No further request is read until the socket has drained. */
  #send({ head, complete }: ReadRequest, outcome: ConnectionOutcome): void {
    const keepAlive = head.keepAlive && complete;
    const info = { method: head.method, version: head.version, keepAlive, atMs: this.#options.nowMs?.() };
    if (outcome.kind === 'cut') {
      const { partial } = outcome;
      if (partial)
        this.#write(writeResponse(partial.response, info, partial.bytes), () =>
          // The reset is deferred, because a client that gets it together with the bytes sees a normal close.
          setImmediate(() => setImmediate(() => this.#reset(undefined))),
        );
      else this.#reset(undefined);
      return;
    }
    const written = writeResponse(outcome.response, info);
    if (this.#write(written)) this.#sent(written.closes);
    else {
      void this.#drained().then(() => {
        if (this.#closing) return;
        this.#sent(written.closes);
        if (!this.#responding && !this.#closing) this.#pump();
      });
    }
  }

  #sent(closes: boolean): void {
    if (closes) {
      this.#finish();
      return;
    }
    this.#responding = false;
    this.#served = true;
    this.#sinceMs = Date.now();
    if (this.#socket.isPaused()) this.#socket.resume();
  }

  /** Returns false if the client does not keep up. */
  #write({ bytes }: WrittenResponse, sent?: () => void): boolean {
    const socket = this.#socket;
    const [first, second] = bytes;
    if (first && second === undefined) return socket.write(first, sent);
    socket.cork();
    let hasCapacity = true;
    for (const [index, part] of bytes.entries()) {
      hasCapacity = socket.write(part, index === bytes.length - 1 ? sent : undefined);
    }
    socket.uncork();
    return hasCapacity;
  }

  #drained(): Promise<void> {
    return new Promise(resolve => {
      const done = (): void => {
        this.#socket.off('drain', done);
        this.#disconnected.signal.removeEventListener('abort', done);
        resolve();
      };
      this.#socket.once('drain', done);
      this.#disconnected.signal.addEventListener('abort', done, { once: true });
    });
  }

  #reset(error: unknown): void {
    this.#closing = true;
    // Flushing the socket lets earlier responses reach the client.
    while (this.#socket.writableCorked > 0) this.#socket.uncork();
    this.#reader.stop();
    this.#options.reset(error);
  }

  /** Closes the connection, and drops a client that does not close its side. */
  #finish(): void {
    this.#closing = true;
    this.#reader.stop();
    const socket = this.#socket;
    socket.end();
    if (this.#ended) return;
    // Unread bytes would reset the connection and the client would lose the last response, so reading continues.
    socket.resume();
    if (this.#options.lingerMs > 0) {
      const timer = startTimer(() => socket.destroy(), this.#options.lingerMs);
      unrefTimer(timer);
      socket.once('close', () => stopTimer(timer));
    }
  }
}
