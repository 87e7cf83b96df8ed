import { connect } from 'node:net';
import { turns } from '../turns.ts';

/** The bytes received on one connection, and how it ended. */
export interface RawResponse {
  readonly text: string;
  readonly end: 'closed' | 'open' | 'reset';
}

/** Sends raw bytes over a socket, and reads until it closes or is silent for `quietMs`. */
export function sendRaw(
  url: string,
  bytes: string | Uint8Array,
  { halfClose = false, quietMs = 80 }: { halfClose?: boolean; quietMs?: number } = {},
): Promise<RawResponse> {
  const { hostname, port } = new URL(url);
  return new Promise(resolve => {
    const socket = connect(Number(port), hostname);
    let text = '';
    let pieces = 0;
    const done = (end: RawResponse['end']): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ text, end });
    };
    const quietAfter = (ms: number): NodeJS.Timeout =>
      setTimeout(async () => {
        const before = pieces;
        await turns();
        if (pieces === before) done('open');
      }, ms);
    let timer = quietAfter(30_000);
    socket.setEncoding('latin1');
    socket.on('data', chunk => {
      text += chunk;
      pieces++;
      clearTimeout(timer);
      timer = quietAfter(quietMs);
    });
    socket.on('error', () => done('reset'));
    socket.on('end', () => done('closed'));
    socket.write(bytes);
    if (halfClose) socket.end();
  });
}

/** Removes the Date header from each response. */
export function withoutDate(text: string): string {
  return text.replace(/Date: [^\r]*\r\n/g, '');
}
