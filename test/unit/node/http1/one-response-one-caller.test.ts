import type { Socket } from 'node:net';
import { expect, test } from 'vitest';
import type { TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import { Exchange } from '../../../../src/node/transport/http1/exchange.ts';
import { Pool } from '../../../../src/node/transport/http1/pool.ts';
import { ScriptedSocket } from './scripted-socket.ts';

/* One answer can never reach another request's caller, whatever happens at whatever byte. */

const answerTo = (name: string): Buffer =>
  Buffer.from(`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nto \r\n1\r\n${name}\r\n0\r\n\r\n`);
const { length } = answerTo('A');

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
  const ask = (name: string, more: Partial<TransportRequest> = {}): Promise<string> =>
    new Promise<TransportResponse>((resolve, reject) => {
      const request = { method: 'GET', origin: '', path: '/', headers: {}, ...more };
      pool.send(new Exchange(`GET /${name}\r\n\r\n`, request, { resolve, reject, pool }));
    }).then(response => response.text());
  return { ask, sockets };
}

const turn = (): Promise<void> => new Promise(resolve => setImmediate(resolve));

test.each(['abort', 'reset', 'end'])('%s at every byte of an answer', async event => {
  for (let at = 0; at < length; at++) {
    const controller = new AbortController();
    const { ask, sockets } = connect((name, socket) => {
      const answer = answerTo(name);
      if (name === 'B') {
        socket.say(answer);
        return;
      }
      if (at > 0) socket.say(answer.subarray(0, at));
      setImmediate(() => {
        if (event === 'abort') controller.abort(new Error('enough'));
        else if (event === 'reset') socket.destroy(new Error('reset'));
        else socket.hangUp();
        socket.say(answer.subarray(at)); // the rest, too late
      });
    });
    const first = ask('A', { signal: controller.signal });
    const second = ask('B');
    await expect(first, `byte ${at}`).rejects.toThrow();
    expect(await second, `byte ${at}`).toBe('to B');
    expect(await ask('B')).toBe('to B');
    expect(sockets).toHaveLength(2);
  }
});

test('the end of the time at every byte of an answer', async () => {
  const all = Array.from({ length }, async (_, at) => {
    const { ask } = connect((name, socket) => {
      const answer = answerTo(name);
      if (name === 'B') {
        socket.say(answer);
        return;
      }
      if (at > 0) socket.say(answer.subarray(0, at));
      setTimeout(() => socket.say(answer.subarray(at)), 60);
    });
    const first = ask('A', { timeoutMs: 30 });
    const second = ask('B');
    await expect(first).rejects.toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    expect(await second).toBe('to B');
    expect(await ask('B')).toBe('to B');
  });
  await Promise.all(all);
});

test('an answer that comes twice, cut at every byte, is never taken for the next one', async () => {
  for (let at = 0; at < length; at++) {
    const { ask, sockets } = connect((name, socket) => {
      const answer = answerTo(name);
      if (name === 'B') {
        socket.say(answer);
        return;
      }
      const twice = Buffer.concat([answer, answer]);
      socket.say(twice.subarray(0, length + at));
      setImmediate(() => socket.say(twice.subarray(length + at)));
    });
    const first = await ask('A').catch((error: unknown) => error);
    if (at === 0) expect(first).toBe('to A');
    else expect(first).toMatchObject({ code: 'INVALID_HTTP' });
    await turn();
    await turn();
    expect(await ask('B'), `byte ${at}`).toBe('to B');
    expect(sockets).toHaveLength(2);
  }
});

test('a byte that comes when nothing was asked closes the connection', async () => {
  const { ask, sockets } = connect((name, socket) => socket.say(answerTo(name)));
  expect(await ask('A')).toBe('to A');
  sockets[0]?.say(Buffer.from('H'));
  await turn();
  expect(sockets[0]?.destroyed).toBe(true);
  expect(await ask('B')).toBe('to B');
});
