import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HttpResponse, http } from 'msw';
import { setupServer } from 'msw/node';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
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
import { testChunkTimeouts } from './chunk-timeouts.ts';

const get = { method: 'GET', path: '/v1/x', headers: {} } as const;

async function send(origin: string, request: Partial<TransportRequest> = {}): Promise<string> {
  return await (await fetchTransport()({ ...get, origin, ...request })).text();
}

function respondOk(_request: IncomingMessage, response: ServerResponse): void {
  response.end('{"a":1}');
}

describe('a request over fetchTransport', () => {
  test('is sent unchanged, and returns the status, headers and text of the response', async () => {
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

  test('follows no redirect, so that fetch cannot send the token elsewhere', async () => {
    const elsewhere = await loopback(respondOk);
    const { origin } = await loopback((_request, response) =>
      response.writeHead(307, { Location: `${elsewhere.origin}/` }).end(),
    );
    const response = await fetchTransport()({ ...get, origin });
    expect(response.status).toBe(307);
    expect(response.header('location')).toBe(`${elsewhere.origin}/`);
    expect(await response.text()).toBe('');
    expect(elsewhere.sockets).toHaveLength(0);
  });

  test('is intercepted by MSW, and uses a custom fetch if one is passed', async () => {
    const server = setupServer(http.get('https://vault.example/v1/x', () => HttpResponse.text('mocked')));
    server.listen({ onUnhandledFrame: 'error' });
    try {
      expect(await send('https://vault.example')).toBe('mocked');
    } finally {
      server.close();
    }
    const customFetch = vi.fn(async () => new Response('brought'));
    const response = await fetchTransport(customFetch)({ ...get, origin: 'https://vault.example' });
    expect(await response.text()).toBe('brought');
    expect(customFetch).toHaveBeenCalledWith(
      'https://vault.example/v1/x',
      expect.objectContaining({ redirect: 'manual' }),
    );
  });

  test('to a unix socket is rejected', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'fetch-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    await expect(send(`unix://${join(folder, 'bao.sock')}`)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: 'address: fetch does not support unix sockets; use the Node transport',
    });
  });

  test('throws REDIRECT_REFUSED for an opaque redirect, as in browsers', async () => {
    const hidden = { type: 'opaqueredirect', status: 0 } as Response;
    const transport = fetchTransport(async () => hidden);
    await expect(transport({ ...get, origin: 'https://vault.example' })).rejects.toMatchObject({
      code: 'REDIRECT_REFUSED',
    });
  });

  test('counts as unsent if the connection is refused', async () => {
    const { origin, server } = await loopback(respondOk);
    await new Promise(resolve => server.close(resolve));
    const error = await send(origin).catch((thrown: unknown) => thrown);
    expect(provablyUnsent(error)).toBe(true);
  });

  test('streams its body with backpressure', async () => {
    let produced = 0;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < 300; at++) {
        produced++;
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
    const sent = send(origin, { method: 'POST', body: chunks() });
    await delay(150);
    expect(produced).toBeLessThan(200);
    proceed();
    expect(await sent).toBe(String(300 * 1e5));
  });

  test('rejects and closes its body source if the source throws', async () => {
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

  test.each(['aborted', 'disconnected', 'denied before its body is read'])(
    'that is %s stops reading its body source and closes it',
    async end => {
      let [produced, ended] = [0, false];
      async function* chunks(): AsyncGenerator<Uint8Array> {
        try {
          for (; produced < 1000; produced++) yield new Uint8Array(1e5);
        } finally {
          ended = true;
        }
      }
      const controller = new AbortController();
      const { origin } = await loopback((request, response) => {
        if (end === 'aborted') setTimeout(() => controller.abort(), 50);
        else if (end === 'disconnected') setTimeout(() => request.socket.destroy(), 50);
        else response.writeHead(403).end();
      });
      await send(origin, { method: 'POST', body: chunks(), signal: controller.signal }).catch(() => {});
      await vi.waitFor(() => expect(ended).toBe(true), patiently);
      expect(produced).toBeLessThan(200);
    },
  );
});

describe('a truncated response over fetchTransport', () => {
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

describe('the timeout of fetchTransport', () => {
  stopTime();

  test('fails a request whose response headers do not arrive in time', async () => {
    const { origin, nextResponse } = await heldBack();
    const sending = failureOf(send(origin, { timeoutMs: 50 }));
    await nextResponse();
    expect(await whileTimePasses(sending)).toMatchObject({
      code: 'TRANSPORT_TIMEOUT',
      message: 'no response within 50 ms',
    });
  });

  testChunkTimeouts(fetchTransport());
});

describe('aborting fetchTransport', () => {
  test('rejects with the abort reason before or during a request, and leaves no listener after a finished request', async () => {
    const { origin, sockets } = await loopback((request, response) =>
      request.url === '/v1/slow' ? controller.abort(new Error('enough')) : respondOk(request, response),
    );
    const controller = new AbortController();
    await expect(send(origin, { signal: AbortSignal.abort(new Error('early')) })).rejects.toThrow('early');
    expect(sockets).toHaveLength(0);
    const removed = vi.spyOn(controller.signal, 'removeEventListener');
    expect(await send(origin, { signal: controller.signal })).toBe('{"a":1}');
    expect(removed).toHaveBeenCalledOnce();
    await expect(send(origin, { path: '/v1/slow', signal: controller.signal })).rejects.toThrow('enough');
  });

  test('in the middle of a stream rejects the pending read', async () => {
    const { origin } = await loopback((_request, response) => void response.write('x'));
    const controller = new AbortController();
    const response = await fetchTransport()({ ...get, origin, signal: controller.signal });
    const reader = response.stream().getReader();
    await reader.read();
    const next = reader.read();
    controller.abort(new Error('enough'));
    await expect(next).rejects.toThrow('enough');
  });

  test('by cancelling the stream closes the connection', async () => {
    const { origin, sockets } = await loopback((_request, response) => void response.write('x'.repeat(1000)));
    const response = await fetchTransport()({ ...get, origin });
    await response.stream().cancel();
    await vi.waitFor(() => expect(sockets[0]?.destroyed).toBe(true), patiently);
  });
});
