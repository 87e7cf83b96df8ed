import { Agent, request } from 'node:http';
import type { Socket } from 'node:net';
import { Exchange } from '../../../../src/node/transport/http1/exchange.ts';
import { Pool } from '../../../../src/node/transport/http1/pool.ts';
import { ScriptedSocket } from './scripted-socket.ts';

/** What an HTTP client makes of an answer. */
export interface Read {
  readonly status: number;
  readonly text: string;
  readonly type: string | undefined;
}

/** A server that says these pieces to the first request, then ends the connection. */
function saying(pieces: readonly Buffer[]): ScriptedSocket {
  return new ScriptedSocket(socket => {
    for (const piece of pieces) socket.say(piece);
    socket.hangUp();
  });
}

/** What our reader makes of an answer: it, or why it was refused. */
export function readByOurs(pieces: readonly Buffer[], method: string): Promise<Read | Error> {
  const pool = new Pool(caller => caller.created(null, saying(pieces) as unknown as Socket), 1);
  return new Promise(resolve => {
    const asker = {
      pool,
      reject: (reason: unknown) => resolve(reason as Error),
      resolve: async (response: {
        status: number;
        header(name: string): string | undefined;
        text(): Promise<string>;
      }) =>
        resolve({
          status: response.status,
          text: await response.text(),
          type: response.header('content-type'),
        }),
    };
    pool.send(new Exchange('GET / HTTP/1.1\r\n\r\n', { method, origin: '', path: '/', headers: {} }, asker));
  });
}

/** What `node:http` makes of it. */
export function readByNode(pieces: readonly Buffer[], method: string): Promise<Read | Error> {
  const agent = new Agent({ keepAlive: false });
  agent.createConnection = () => saying(pieces);
  return new Promise(resolve => {
    const outgoing = request({ agent, method, path: '/' }, incoming => {
      const got: Buffer[] = [];
      incoming.on('data', (piece: Buffer) => got.push(piece));
      incoming.on('error', resolve);
      incoming.on('end', () => {
        const { statusCode: status = 0, headers, complete } = incoming;
        if (!complete) resolve(new Error('incomplete'));
        else resolve({ status, text: Buffer.concat(got).toString(), type: headers['content-type']?.trim() });
      });
    });
    outgoing.on('error', resolve);
    outgoing.on('upgrade', () => resolve(new Error('upgrade')));
    outgoing.end();
  });
}
