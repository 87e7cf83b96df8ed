import type { Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import { Exchange } from '../../../../src/node/transport/http1/exchange.ts';
import { Pool } from '../../../../src/node/transport/http1/pool.ts';
import { ScriptedSocket } from './scripted-socket.ts';

/* A response must never reach the caller of another request, whichever fault occurs at whichever byte. */

const responseTo = (name: string): Buffer =>
  Buffer.from(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nto \r\n1\r\n${name}\r\n0\r\n\r\n`);
const { length } = responseTo('A');

/** A pool of one connection at a time to a server that hands every request to the test. */
function connect(onRequest: (name: string, socket: ScriptedSocket) => void) {
  const sockets: ScriptedSocket[] = [];
  const pool = new Pool(caller => {
    const socket = new ScriptedSocket(() => {
      const name = socket.sent.slice(-5, -4);
      onRequest(name, socket);
    });
    sockets.push(socket);
    caller.created(null, socket as unknown as Socket);
  }, 1);
  const send = (name: string, more: Partial<TransportRequest> = {}): Promise<string> =>
    new Promise<TransportResponse>((resolve, reject) => {
      const request = { method: 'GET', origin: '', path: '/', headers: {}, ...more };
      pool.send(new Exchange(`GET /${name}\r\n\r\n`, request, { resolve, reject, pool }));
    }).then(response => response.text());
  return { send, sockets };
}

const turn = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

test.each(['abort', 'reset', 'end'])(
  'after an early %s at any byte of a response, the next request gets its own response',
  async event => {
    for (let at = 0; at < length; at++) {
      const controller = new AbortController();
      const { send, sockets } = connect((name, socket) => {
        const bytes = responseTo(name);
        if (name === 'B') {
          socket.respond(bytes);
          return;
        }
        if (at > 0) socket.respond(bytes.subarray(0, at));
        setImmediate(() => {
          if (event === 'abort') controller.abort(new Error('enough'));
          else if (event === 'reset') socket.destroy(new Error('reset'));
          else socket.hangUp();
          socket.respond(bytes.subarray(at)); // the rest, too late
        });
      });
      const first = send('A', { signal: controller.signal });
      const second = send('B');
      await expect(first, `byte ${at}`).rejects.toThrow();
      expect(await second, `byte ${at}`).toBe('to B');
      expect(await send('B')).toBe('to B');
      expect(sockets).toHaveLength(2);
    }
  },
);

test('after a timeout at any byte of a response, the next request gets its own response', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const all = Array.from({ length }, async (_, at) => {
    const { send } = connect((name, socket) => {
      const bytes = responseTo(name);
      if (name === 'B') {
        socket.respond(bytes);
        return;
      }
      if (at > 0) socket.respond(bytes.subarray(0, at));
      setTimeout(() => socket.respond(bytes.subarray(at)), 60);
    });
    const first = send('A', { timeoutMs: 30 });
    const second = send('B');
    await expect(first).rejects.toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    expect(await second).toBe('to B');
    expect(await send('B')).toBe('to B');
  });
  await Promise.all([...all, vi.advanceTimersByTimeAsync(60)]);
});

test('a duplicated response, split at any byte, is never delivered to the next request', async () => {
  for (let at = 0; at < length; at++) {
    const { send, sockets } = connect((name, socket) => {
      const bytes = responseTo(name);
      if (name === 'B') {
        socket.respond(bytes);
        return;
      }
      const twice = Buffer.concat([bytes, bytes]);
      socket.respond(twice.subarray(0, length + at));
      setImmediate(() => socket.respond(twice.subarray(length + at)));
    });
    const first = await send('A').catch((error: unknown) => error);
    if (at === 0) expect(first).toBe('to A');
    else expect(first).toMatchObject({ code: 'INVALID_HTTP' });
    await turn();
    await turn();
    expect(await send('B'), `byte ${at}`).toBe('to B');
    expect(sockets).toHaveLength(2);
  }
});

test('an idle connection is closed when the server sends a byte without a request', async () => {
  const { send, sockets } = connect((name, socket) => socket.respond(responseTo(name)));
  expect(await send('A')).toBe('to A');
  sockets[0]?.respond(Buffer.from('H'));
  await turn();
  expect(sockets[0]?.destroyed).toBe(true);
  expect(await send('B')).toBe('to B');
});
