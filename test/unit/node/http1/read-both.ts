import { Agent, request } from 'node:http';
import type { Socket } from 'node:net';
import { Exchange } from '../../../../src/node/transport/http1/exchange.ts';
import { Pool } from '../../../../src/node/transport/http1/pool.ts';
import { ScriptedSocket } from './scripted-socket.ts';

/** A response as an HTTP client parsed it. */
export interface Read {
  readonly status: number;
  readonly text: string;
  readonly type: string | undefined;
}

/** A server that sends these chunks in response to the first request, then closes the connection. */
function respondingWith(pieces: readonly Buffer[]): ScriptedSocket {
  return new ScriptedSocket(socket => {
    for (const piece of pieces) socket.respond(piece);
    socket.hangUp();
  });
}

/** Parses a response with the package's parser. Returns the result or the error. */
export function readByOurs(pieces: readonly Buffer[], method: string): Promise<Read | Error> {
  const pool = new Pool(caller => caller.created(null, respondingWith(pieces) as unknown as Socket), 1);
  return new Promise(resolve => {
    const handlers = {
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
    pool.send(
      new Exchange('GET / HTTP/1.1\r\n\r\n', { method, origin: '', path: '/', headers: {} }, handlers),
    );
  });
}

/** Parses a response with `node:http`. */
export function readByNode(pieces: readonly Buffer[], method: string): Promise<Read | Error> {
  const agent = new Agent({ keepAlive: false });
  agent.createConnection = () => respondingWith(pieces);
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
