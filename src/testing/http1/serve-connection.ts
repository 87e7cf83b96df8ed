import type { Duplex } from 'node:stream';
import type { WireResponse } from '../wire/message.ts';
import type { HttpError } from './http-error.ts';
import type { RequestHead } from './parse-head.ts';
import { type ReadRequest, type ReadStep, type RequestLimits, RequestReader } from './request-reader.ts';
import { continueBytes, type WrittenResponse, writeHttpError, writeResponse } from './write-response.ts';

/** The outcome of a request: an answer, or the end of the connection, possibly after a part of the answer. */
type ConnectionOutcome =
  | { readonly kind: 'response'; readonly response: WireResponse }
  | {
      readonly kind: 'cut';
      readonly partial?: { readonly response: WireResponse; readonly bytes: number };
    };

export interface ConnectionOptions {
  readonly limits: RequestLimits;
  /** Answers one request. If it rejects, the connection ends. The signal fires when the client is gone. */
  readonly exchange: (
    request: ReadRequest,
    signal: AbortSignal,
  ) => ConnectionOutcome | Promise<ConnectionOutcome>;
  /** Answers a body with wrong framing, or one that ends too early. */
  readonly brokenBody: (text: string) => WireResponse;
  /** Resets the connection. */
  readonly reset: (error: unknown) => void;
  /** How long to wait before closing, so that the client can read the last answer. */
  readonly lingerMs: number;
  /** The time for the `Date` header. Default: the machine's. */
  readonly nowMs?: () => number;
}

/** The connection of one client. */
export interface Connection {
  /** What it waits for, and for how long. The first request gets no more time than a head. */
  waiting(nowMs: number): { readonly for: 'nothing' | 'next' | 'head' | 'body'; readonly ms: number };
  /** Ends it because the client took too long. */
  timeOut(text: string): void;
  /** Ends it at once. */
  destroy(): void;
}

/** The platform's timer, not a fake one that a test may have installed. */
const { setImmediate } = globalThis;

/** How many bytes of the next requests are read while one is answered. */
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
  /** Set while a request is being answered. */
  #exchanging = false;
  #ended = false;
  #closing = false;
  #served = false;
  /** When the present request, or the wait for it, started. */
  #sinceMs: number = Date.now();

  constructor(socket: Duplex, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#reader = new RequestReader(options.limits);
    socket.on('data', (chunk: Uint8Array) => this.#onData(chunk));
    socket.on('end', () => this.#onEnd());
    // the client is gone, and 'close' follows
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
    // an answer that is being written is still sent, one that is not there yet is not
    else if (this.#exchanging) setImmediate(() => this.#exchanging && this.#disconnected.abort());
  }

  /** Continues until a request is being answered or more bytes are needed. */
  #pump(): void {
    let corked = false;
    while (!this.#responding && !this.#closing) {
      const step = this.#reader.next() ?? (this.#ended ? this.#reader.end() : undefined);
      if (step === undefined) break;
      // answers to requests that arrived together are sent together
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
      case 'refused':
        this.#reject(step.refusal);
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
    // if the body is only too short, the server does not announce the end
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
      made => {
        this.#exchanging = false;
        if (this.#closing) return;
        this.#send(request, made);
        if (!this.#responding) this.#pump();
      },
      error => {
        this.#exchanging = false;
        if (!this.#closing) this.#reset(error);
      },
    );
  }

  /** Writes an answer. Reads no further request until the client has taken it. */
  #send({ head, complete }: ReadRequest, outcome: ConnectionOutcome): void {
    const keepAlive = head.keepAlive && complete;
    const info = { method: head.method, version: head.version, keepAlive, atMs: this.#options.nowMs?.() };
    if (outcome.kind === 'cut') {
      const { partial } = outcome;
      if (partial)
        this.#write(writeResponse(partial.response, info, partial.bytes), () =>
          // if bytes and a reset arrive together, the client sees a normal end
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
    // earlier answers are still sent
    while (this.#socket.writableCorked > 0) this.#socket.uncork();
    this.#reader.stop();
    this.#options.reset(error);
  }

  /** Ends the connection. Drops a client that does not end its side. */
  #finish(): void {
    this.#closing = true;
    this.#reader.stop();
    const socket = this.#socket;
    socket.end();
    if (this.#ended) return;
    // keeps reading: unread bytes would reset the connection, and the client would lose the last answer
    socket.resume();
    if (this.#options.lingerMs > 0) {
      const timer = setTimeout(() => socket.destroy(), this.#options.lingerMs);
      timer.unref();
      socket.once('close', () => clearTimeout(timer));
    }
  }
}
