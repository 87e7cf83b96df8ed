import type { ClientRequest, IncomingMessage } from 'node:http';
import { InvalidInputError } from '../../core/errors.ts';
import type { RequestTimer } from '../../http/request-timer.ts';
import type { TransportRequest } from '../../http/transport.ts';

/** A server that has nothing to say about `Expect: 100-continue` gets the body after this. */
const unansweredMs = 1000;

/** Bytes that a server may refuse before it has read them all. */
const largeBytes = 256 * 1024;

/**
 * A body that is a stream, or long. It is sent when the server has asked for it: one that refuses (403, 413, a
 * redirect) would else close the connection on us, and its answer would be lost.
 */
export class Upload {
  /** Why the source could not be read. */
  failure: InvalidInputError | undefined;
  readonly #body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  #started = false;

  private constructor(body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>) {
    this.#body = body;
  }

  /** The upload that a body needs, if it needs one. */
  static of(body: TransportRequest['body']): Upload | undefined {
    if (typeof body !== 'object') return undefined;
    if (!(body instanceof Uint8Array)) return new Upload(body);
    return body.length < largeBytes ? undefined : new Upload([body]);
  }

  /** Sends the head of a request with `Expect: 100-continue`, then the body. */
  into(outgoing: ClientRequest, timer: RequestTimer): void {
    const start = (): void => {
      clearTimeout(fallback);
      if (this.#started || outgoing.destroyed) return;
      this.#started = true;
      void this.#pump(outgoing, timer);
    };
    const fallback = setTimeout(start, unansweredMs);
    outgoing.once('continue', start);
    // A stream of Node is open before it is read: it may fail, and has to be closed, without having been wanted.
    const { Readable } = process.getBuiltinModule('node:stream');
    const open = this.#body instanceof Readable ? this.#body.once('error', start) : undefined;
    outgoing.once('close', () => {
      clearTimeout(fallback);
      open?.destroy(); // also one that stands still, which the loop that reads it would wait for
    });
    outgoing.once('response', (incoming: IncomingMessage) => {
      clearTimeout(fallback);
      // An answer that came early: what is left of the body is not wanted.
      incoming.once('end', () => void (outgoing.writableEnded || outgoing.destroy()));
    });
    // As an option of the request, it would fix the head before a tracer can add to it. Servers ignore the
    // case; in lower case, nock 15 would pass a mocked restore on to the real address.
    outgoing.setHeader('Expect', '100-Continue');
    outgoing.write(''); // sends the head; after `flushHeaders`, nock 13 would answer without the body
  }

  async #pump(outgoing: ClientRequest, timer: RequestTimer): Promise<void> {
    try {
      for await (const piece of this.#body) {
        if (outgoing.destroyed) return;
        timer.again();
        if (!outgoing.write(piece)) await drained(outgoing);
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
