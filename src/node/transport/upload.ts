import type { ClientRequest } from 'node:http';
import { InvalidInputError } from '../../core/errors.ts';
import { startTimer, stopTimer } from '../../core/timers.ts';
import type { RequestTimer } from '../../http/request-timer.ts';
import type { TransportRequest } from '../../http/transport.ts';

/** If the server does not respond to `Expect: 100-continue` within this time, the body is sent anyway. */
const continueTimeoutMs = 1000;

/** From this size on, a server may reject a body before it has read all of it. */
const largeBytes = 256 * 1024;

/**
 * A streamed or large request body, which is sent only after `100 Continue`. Otherwise, a server that rejects
 * the request (403, 413 or a redirect) would close the connection during the upload, and its response would
 * be lost.
 */
export class Upload {
  /** Why the source could not be read. */
  failure: InvalidInputError | undefined;
  readonly #body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  #started = false;

  private constructor(body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>) {
    this.#body = body;
  }

  /** Returns an upload for a streamed or large body, and `undefined` for any other. */
  static of(body: TransportRequest['body']): Upload | undefined {
    if (typeof body !== 'object') return undefined;
    if (!(body instanceof Uint8Array)) return new Upload(body);
    return body.length < largeBytes ? undefined : new Upload([body]);
  }

  /** Sends the head of a request with `Expect: 100-continue`, then the body. */
  writeTo(outgoing: ClientRequest, timer: RequestTimer): void {
    const start = (): void => {
      stopTimer(fallback);
      if (this.#started || outgoing.destroyed) return;
      this.#started = true;
      void this.#pump(outgoing, timer);
    };
    const fallback = startTimer(start, continueTimeoutMs);
    outgoing.once('continue', start);
    // A Node stream is opened before it is read. It can therefore fail, and must be closed, even if the body
    // is never sent.
    const { Readable } = process.getBuiltinModule('node:stream');
    const open = this.#body instanceof Readable ? this.#body.once('error', start) : undefined;
    outgoing.once('close', () => {
      stopTimer(fallback);
      // This also ends a stalled stream, on which the read loop would otherwise wait forever.
      open?.destroy();
    });
    outgoing.once('response', () => stopTimer(fallback));
    // The header is set here because passing it as a request option would finalize the headers before a
    // tracer can add its own. Servers ignore its case, but with lower case nock 15 would pass a mocked
    // restore on to the real address.
    outgoing.setHeader('Expect', '100-Continue');
    // An empty write sends the headers. After `flushHeaders`, nock 13 would respond without reading the body.
    outgoing.write('');
  }

  async #pump(outgoing: ClientRequest, timer: RequestTimer): Promise<void> {
    try {
      for await (const chunk of this.#body) {
        if (outgoing.destroyed) return;
        timer.refresh();
        if (!outgoing.write(chunk)) await drained(outgoing);
      }
      outgoing.end();
    } catch (cause) {
      const problem = 'its source could not be read to the end; the request was aborted';
      this.failure = new InvalidInputError('body', problem, { cause });
      outgoing.destroy(this.failure);
    }
  }
}

function drained(outgoing: ClientRequest): Promise<void> {
  return new Promise(resolve => {
    const done = (): void => {
      outgoing.off('drain', done).off('close', done);
      resolve();
    };
    outgoing.on('drain', done).on('close', done);
    if (outgoing.destroyed) done();
  });
}
