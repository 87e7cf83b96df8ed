import type { IncomingMessage } from 'node:http';
import type { RequestTimer } from '../../http/request-timer.ts';
import { type TransportRequest, TransportTooLarge } from '../../http/transport.ts';

/** Node makes no longer string, and throws where nobody would catch it. */
export const longestText: number = 2 ** 29 - 24;

/** Reads the body of an answer of `node:http` as a string. */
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
    // A length that is too large is refused before the body is read. HEAD gets a length, but no body.
    if (Number(incoming.headers['content-length']) > most && method !== 'HEAD') {
      timer.end(new TransportTooLarge(most));
    }
    if (incoming.errored) fail(incoming.errored);
  });
}
