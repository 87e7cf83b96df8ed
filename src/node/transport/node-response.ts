import type { IncomingMessage } from 'node:http';
import { streamWithTimeout } from '../../http/pulled-stream.ts';
import type { RequestTimer } from '../../http/request-timer.ts';
import { type TransportRequest, type TransportResponse, TransportTooLarge } from '../../http/transport.ts';
import type { ConnectionExpiry } from './connection-expiry.ts';
import { headerOf } from './header-of.ts';

/**
 * The maximum length of a string in Node. Exceeding it would throw inside an event handler, where nobody
 * catches it.
 */
const maxStringLength = 2 ** 29 - 24;

/** Returns a response whose body is read within the limits of its request. */
export function nodeResponse(
  incoming: IncomingMessage,
  timer: RequestTimer,
  { method, maxTextBytes = maxStringLength }: TransportRequest,
  expiry: ConnectionExpiry,
): TransportResponse {
  const status = incoming.statusCode ?? 0;
  expiry.recordResponse(status);
  return {
    status,
    header: name => headerOf(incoming, name),
    text: () =>
      new Promise((resolve, reject) => {
        const maxBytes = Math.min(maxTextBytes, maxStringLength);
        const chunks: Buffer[] = [];
        let bytes = 0;
        const fail = (error: unknown): void => {
          timer.stop();
          reject(timer.reason ?? error);
        };
        incoming.on('data', (chunk: Buffer) => {
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes > maxBytes) timer.end(new TransportTooLarge(maxBytes));
          else if (!incoming.complete) timer.refresh();
        });
        incoming.on('end', () => {
          timer.stop();
          const text = (chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)).toString();
          if (status === 500) expiry.recordResponse(status, text);
          resolve(text);
        });
        incoming.on('error', fail);
        // An excessive Content-Length is rejected before the body is read. A response to HEAD has a length, but
        // no body.
        if (Number(headerOf(incoming, 'content-length')) > maxBytes && method !== 'HEAD')
          timer.end(new TransportTooLarge(maxBytes));
        if (incoming.errored) fail(incoming.errored);
      }),
    stream() {
      const iterator = incoming[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
      return streamWithTimeout(
        timer,
        () => iterator.next(),
        () => incoming.destroy(),
      );
    },
  };
}
