import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { HttpResponse, http } from 'msw';
import { setupServer } from 'msw/node';
import { describe, expect, test, vi } from 'vitest';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import { provablyUnsent, type TransportRequest } from '../../../src/http/transport.ts';
import { failureOf } from '../../support/failure.ts';
import {
  bodyOf,
  heldBack,
  loopback,
  patiently,
  rawLoopback,
  stopTime,
  whileTimePasses,
} from '../node/loopback.ts';
import { testTimeOfPieces } from './time-of-pieces.ts';

const get = { method: 'GET', path: '/v1/x', headers: {} } as const;

async function send(origin: string, request: Partial<TransportRequest> = {}): Promise<string> {
  return await (await fetchTransport()({ ...get, origin, ...request })).text();
}

function answerOk(_request: IncomingMessage, response: ServerResponse): void {
  response.end('{"a":1}');
}

describe('a request', () => {
  test('goes out as it is, and its answer comes back with status, headers and text', async () => {
    const { origin } = await loopback(async (request, response) => {
      const { method, url, headers } = request;
      response.writeHead(418, { 'X-A': 'b' });
      response.end(
        JSON.stringify([method, url, headers['x-vault-token'], await bodyOf(request), 'é'.repeat(9999)]),
      );
    });
    const body = '{"é":1}';
    const headers = { 'X-Vault-Token': 't' };
    const response = await fetchTransport()({
      method: 'PUT',
      origin,
      path: '/v1/a%20b?list=true',
      headers,
      body,
    });
    expect(response.status).toBe(418);
    expect(response.header('x-a')).toBe('b');
    expect(response.header('x-none')).toBeUndefined();
    expect(JSON.parse(await response.text())).toEqual([
      'PUT',
      '/v1/a%20b?list=true',
      't',
      body,
      'é'.repeat(9999),
    ]);
  });

  test('follows no redirect, so that no token goes where fetch would take it', async () => {
    const { origin } = await loopback((_request, response) =>
      response.writeHead(307, { Location: 'http://127.0.0.1:1/' }).end(),
    );
    const response = await fetchTransport()({ ...get, origin });
    expect(response.status).toBe(307);
    expect(response.header('location')).toBe('http://127.0.0.1:1/');
    expect(await response.text()).toBe('');
  });

  test('is seen by MSW, and goes through any fetch that is brought', async () => {
    const server = setupServer(http.get('https://vault.example/v1/x', () => HttpResponse.text('mocked')));
    server.listen({ onUnhandledRequest: 'error' });
    try {
      expect(await send('https://vault.example')).toBe('mocked');
    } finally {
      server.close();
    }
    const brought = vi.fn(async () => new Response('brought'));
    const response = await fetchTransport(brought)({ ...get, origin: 'https://vault.example' });
    expect(await response.text()).toBe('brought');
    expect(brought).toHaveBeenCalledWith(
      'https://vault.example/v1/x',
      expect.objectContaining({ redirect: 'manual' }),
    );
  });

  test('to a unix socket is refused', async () => {
    await expect(send('unix:///run/bao.sock')).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: 'address: fetch does not support unix sockets; use the Node transport',
    });
  });

  test('whose redirect the platform hides is refused, as in browsers', async () => {
    const hidden = { type: 'opaqueredirect', status: 0 } as Response;
    const transport = fetchTransport(async () => hidden);
    await expect(transport({ ...get, origin: 'https://vault.example' })).rejects.toMatchObject({
      code: 'REDIRECT_REFUSED',
    });
  });

  test('that nobody accepts was not sent', async () => {
    const { origin, server } = await loopback(answerOk);
    await new Promise(resolve => server.close(resolve));
    const error = await send(origin).catch((thrown: unknown) => thrown);
    expect(provablyUnsent(error)).toBe(true);
  });

  test('streams its body, no faster than it is sent', async () => {
    let made = 0;
    async function* pieces(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < 300; at++) {
        made++;
        yield new Uint8Array(1e5).fill(97);
      }
    }
    let proceed = () => {};
    const gate = new Promise<void>(resolve => {
      proceed = resolve;
    });
    const { origin } = await loopback(async (request, response) => {
      await gate;
      response.end(String((await bodyOf(request)).length));
    });
    const sent = send(origin, { method: 'POST', body: pieces() });
    await delay(150);
    expect(made).toBeLessThan(200);
    proceed();
    expect(await sent).toBe(String(300 * 1e5));
  });

  test('whose source fails is an error and closes the source', async () => {
    let ended = false;
    async function* failing(): AsyncGenerator<Uint8Array> {
      try {
        yield new Uint8Array(10);
        throw new Error('disk');
      } finally {
        ended = true;
      }
    }
    const { origin } = await loopback(request => void request.resume().on('error', () => {}));
    await expect(send(origin, { method: 'POST', body: failing() })).rejects.toThrow();
    expect(ended).toBe(true);
  });

  test.each(['called off', 'hung up on', 'refused at the head'])(
    'that is %s reads its source no further and closes it',
    async end => {
      let [made, ended] = [0, false];
      async function* pieces(): AsyncGenerator<Uint8Array> {
        try {
          for (; made < 1000; made++) yield new Uint8Array(1e5);
        } finally {
          ended = true;
        }
      }
      const controller = new AbortController();
      const { origin } = await loopback((request, response) => {
        if (end === 'called off') setTimeout(() => controller.abort(), 50);
        else if (end === 'hung up on') setTimeout(() => request.socket.destroy(), 50);
        else response.writeHead(403).end();
      });
      await send(origin, { method: 'POST', body: pieces(), signal: controller.signal }).catch(() => {});
      await vi.waitFor(() => expect(ended).toBe(true), patiently);
      expect(made).toBeLessThan(200);
    },
  );
});

describe('an answer that is cut off', () => {
  test.each([
    'HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"a":',
    'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{"a":\r\n',
    'HTTP/1.1 200 OK\r\nContent-Le',
  ])('is an error, as text and as stream: %j', async bytes => {
    const { origin } = await rawLoopback(socket => socket.end(bytes));
    await expect(send(origin)).rejects.toThrow();
    const stream = async () =>
      await new Response((await fetchTransport()({ ...get, origin })).stream()).text();
    await expect(stream()).rejects.toThrow();
  });
});

describe('time', () => {
  stopTime();

  test('runs out before the head', async () => {
    const { origin, asked } = await heldBack();
    const sending = failureOf(send(origin, { timeoutMs: 50 }));
    await asked();
    expect(await whileTimePasses(sending)).toMatchObject({
      code: 'TRANSPORT_TIMEOUT',
      message: 'no response within 50 ms',
    });
  });

  testTimeOfPieces(fetchTransport());
});

describe('an abort', () => {
  test('before, during and after the request', async () => {
    const { origin, sockets } = await loopback((request, response) =>
      request.url === '/v1/slow' ? controller.abort(new Error('enough')) : answerOk(request, response),
    );
    const controller = new AbortController();
    await expect(send(origin, { signal: AbortSignal.abort(new Error('early')) })).rejects.toThrow('early');
    expect(sockets).toHaveLength(0);
    const removed = vi.spyOn(controller.signal, 'removeEventListener');
    expect(await send(origin, { signal: controller.signal })).toBe('{"a":1}');
    expect(removed).toHaveBeenCalledOnce();
    await expect(send(origin, { path: '/v1/slow', signal: controller.signal })).rejects.toThrow('enough');
  });

  test('in the middle of a stream breaks it', async () => {
    const { origin } = await loopback((_request, response) => void response.write('x'));
    const controller = new AbortController();
    const response = await fetchTransport()({ ...get, origin, signal: controller.signal });
    const reader = response.stream().getReader();
    await reader.read();
    const next = reader.read();
    controller.abort(new Error('enough'));
    await expect(next).rejects.toThrow('enough');
  });

  test('of the reader gives the connection up', async () => {
    const { origin, sockets } = await loopback((_request, response) => void response.write('x'.repeat(1000)));
    const response = await fetchTransport()({ ...get, origin });
    await response.stream().cancel();
    await vi.waitFor(() => expect(sockets[0]?.destroyed).toBe(true), patiently);
  });
});
