import type { IncomingMessage } from 'node:http';
import type { RequestTimer } from '../../http/request-timer.ts';
import { type TransportRequest, TransportTooLarge } from '../../http/transport.ts';

/**
 * The maximum length of a string in Node. Exceeding it would throw inside an event handler, where nobody
 * catches it.
 */
export const maxStringLength: number = 2 ** 29 - 24;

/** Reads the body of a `node:http` response as a string. */
export function readTextBody(
  incoming: IncomingMessage,
  timer: RequestTimer,
  { method, maxTextBytes = maxStringLength }: Pick<TransportRequest, 'method' | 'maxTextBytes'>,
): Promise<string> {
  return new Promise((resolve, reject) => {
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
      else timer.refresh();
    });
    incoming.on('end', () => {
      timer.stop();
      resolve((chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)).toString());
    });
    incoming.on('error', fail);
    // An excessive Content-Length is rejected before the body is read. A response to HEAD has a length, but
    // no body.
    if (Number(incoming.headers['content-length']) > maxBytes && method !== 'HEAD') {
      timer.end(new TransportTooLarge(maxBytes));
    }
    if (incoming.errored) fail(incoming.errored);
  });
}
