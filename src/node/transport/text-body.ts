import type { IncomingMessage } from 'node:http';
import type { RequestTimer } from '../../http/request-timer.ts';
import { type TransportRequest, TransportTooLarge } from '../../http/transport.ts';

/**
 * The maximum length of a string in Node. Exceeding it would throw inside an event handler, where nobody
 * catches it.
 */
export const longestText: number = 2 ** 29 - 24;

/** Reads the body of a `node:http` response as a string. */
export function readTextBody(
  incoming: IncomingMessage,
  timer: RequestTimer,
  { method, maxTextBytes = longestText }: Pick<TransportRequest, 'method' | 'maxTextBytes'>,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const most = Math.min(maxTextBytes, longestText);
    const pieces: Buffer[] = [];
    let bytes = 0;
    const fail = (error: unknown): void => {
      timer.stop();
      reject(timer.reason ?? error);
    };
    incoming.on('data', (piece: Buffer) => {
      pieces.push(piece);
      bytes += piece.length;
      if (bytes > most) timer.end(new TransportTooLarge(most));
      else timer.again();
    });
    incoming.on('end', () => {
      timer.stop();
      resolve((pieces.length === 1 ? (pieces[0] as Buffer) : Buffer.concat(pieces)).toString());
    });
    incoming.on('error', fail);
    // An excessive Content-Length is rejected before the body is read. A response to HEAD has a length, but
    // no body.
    if (Number(incoming.headers['content-length']) > most && method !== 'HEAD') {
      timer.end(new TransportTooLarge(most));
    }
    if (incoming.errored) fail(incoming.errored);
  });
}
