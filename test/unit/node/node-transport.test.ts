// @module-tag heavy

import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { provablyUnsent, type TransportRequest } from '../../../src/http/transport.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { failureOf } from '../../support/failure.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { testChunkTimeouts } from '../http/chunk-timeouts.ts';
import { bodyOf, heldBack, loopback, patiently, rawLoopback, stopTime, whileTimePasses } from './loopback.ts';

const get = { method: 'GET', path: '/v1/x', headers: {}, streams: false } as const;
const getStream = { ...get, streams: true } as const;

function respondOk(_request: IncomingMessage, response: ServerResponse): void {
  response.end('{"a":1}');
}

describe('nodeTransport', () => {
  async function send(origin: string, request: Partial<TransportRequest> = {}): Promise<string> {
    return await (await nodeTransport()({ ...get, origin, ...request })).text();
  }

  describe('a request', () => {
    test('is sent unchanged, and returns the status, headers and text of the response', async () => {
      const seen: object[] = [];
      const { origin } = await loopback(async (request, response) => {
        const { method, url, headers } = request;
        seen.push({ method, url, headers, body: await bodyOf(request) });
        response.writeHead(418, { 'X-A': 'b', 'Set-Cookie': ['c', 'd'] });
        response.end('é'.repeat(50_000));
      });
      const response = await nodeTransport()({
        ...get,
        method: 'PUT',
        origin,
        path: '/v1/a%20b?list=true',
        headers: { 'X-Vault-Token': 't' },
        body: '{"é":1}',
      });
      expect(response.status).toBe(418);
      expect(response.header('x-a')).toBe('b');
      expect(response.header('set-cookie')).toBe('c');
      expect(response.header('x-none')).toBeUndefined();
      expect(await response.text()).toBe('é'.repeat(50_000));
      expect(seen).toEqual([
        {
          method: 'PUT',
          url: '/v1/a%20b?list=true',
          headers: {
            'x-vault-token': 't',
            'content-length': '8',
            'user-agent': expect.stringMatching(/^vault-lifecycle\//),
            connection: 'keep-alive',
            host: origin.slice('http://'.length),
          },
          body: '{"é":1}',
        },
      ]);
    });

    test.each(['POST', 'PUT', 'DELETE', 'GET', 'PATCH'])(
      'with the method %s and no body has no Transfer-Encoding and no Content-Length above 0',
      async method => {
        const { origin } = await loopback(async (request, response) => {
          expect(request.headers['transfer-encoding']).toBeUndefined();
          expect(request.headers['content-length'] ?? '0').toBe('0');
          response.end(await bodyOf(request));
        });
        expect(await send(origin, { method })).toBe('');
      },
    );

    test.each([204, 304])('that gets a %i has no response body, and keeps its connection', async status => {
      const { origin, sockets } = await loopback((_request, response) => response.writeHead(status).end());
      const transport = nodeTransport();
      for (let count = 0; count < 3; count++)
        expect(await (await transport({ ...get, origin })).text()).toBe('');
      expect(sockets).toHaveLength(1);
    });

    test('with the method HEAD gets an empty body, whatever the Content-Length of the response', async () => {
      const { origin, sockets } = await loopback((_request, response) =>
        response.writeHead(200, { 'Content-Length': '500' }).end(),
      );
      const transport = nodeTransport();
      for (let count = 0; count < 2; count++) {
        expect(await (await transport({ ...get, method: 'HEAD', origin })).text()).toBe('');
      }
      expect(sockets).toHaveLength(1);
    });
  });

  describe('connections', () => {
    test('are reused: 100 sequential requests share one', async () => {
      const { origin, sockets } = await loopback(respondOk);
      const transport = nodeTransport();
      for (let count = 0; count < 100; count++) await (await transport({ ...get, origin })).text();
      expect(sockets).toHaveLength(1);
    });

    test('are limited by maxSockets, and excess requests are queued', async () => {
      const { origin, sockets } = await loopback(respondOk);
      const transport = nodeTransport({ maxSockets: 4 });
      await Promise.all(Array.from({ length: 40 }, async () => (await transport({ ...get, origin })).text()));
      expect(sockets).toHaveLength(4);
    });

    test('are all reused by a second burst of 300 requests with maxSockets: 300, and a maxSockets below 1 is rejected', async () => {
      const { origin, server, sockets } = await loopback((_request, response) => {
        waiting.push(response);
        if (waiting.length === 300) for (const one of waiting.splice(0)) one.end('ok');
      });
      const waiting: ServerResponse[] = [];
      const transport = nodeTransport({ maxSockets: 300 });
      server.keepAliveTimeout = 0;
      const read = async (): Promise<string> => (await transport({ ...get, origin })).text();
      // The connections are opened one by one, because the listen backlog of macOS holds only 128.
      const first: Promise<string>[] = [];
      while (first.length < 300) {
        first.push(read());
        await once(server, 'request');
      }
      await Promise.all(first);
      await delay(20);
      await Promise.all(Array.from({ length: 300 }, read));
      expect(sockets).toHaveLength(300);
      for (const maxSockets of [0, Number.NaN])
        expect(() => nodeTransport({ maxSockets })).toThrow('maxSockets: must be 1 or more');
    });

    test('that the server closed while they were idle are replaced', async () => {
      const { origin, sockets } = await loopback(respondOk);
      const transport = nodeTransport();
      await (await transport({ ...get, origin })).text();
      const [first] = sockets;
      first?.end();
      await once(first as NonNullable<typeof first>, 'close');
      await delay(20);
      expect(await (await transport({ ...get, origin })).text()).toBe('{"a":1}');
      expect(sockets).toHaveLength(2);
    });

    test('that break mid-request give ECONNRESET, and the request may have been processed', async () => {
      const { origin } = await loopback(request => request.socket.destroy());
      const error = await send(origin).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'ECONNRESET' });
      expect(provablyUnsent(error)).toBe(false);
    });

    test('to a closed port give ECONNREFUSED, and the request counts as unsent', async () => {
      const { origin, server } = await loopback(respondOk);
      await new Promise(resolve => server.close(resolve));
      const error = await send(origin).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'ECONNREFUSED' });
      expect(provablyUnsent(error)).toBe(true);
    });
  });

  describe('a unix socket', () => {
    test('is supported as an origin', async context => {
      needsPosix(context, 'local sockets');
      const folder = await mkdtemp(join(tmpdir(), 'sock-'));
      onTestFinished(() => rm(folder, { recursive: true }));
      const { origin } = await loopback((request, response) => response.end(request.headers.host), {
        path: join(folder, 'a b.sock'),
      });
      expect(await send(origin)).toBe('localhost');
    });

    test('that does not exist gives ENOENT, and the request counts as unsent', async () => {
      const error = await send('unix:///nowhere/bao.sock').catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'ENOENT' });
      expect(provablyUnsent(error)).toBe(true);
    });
  });

  describe('a truncated or malformed response', () => {
    test.each([
      ['short of its Content-Length', 'HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"a":'],
      ['after a chunk', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{"a":\r\n'],
      ['after the last chunk', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{"a":\r\n0\r\n'],
      ['in the headers', 'HTTP/1.1 200 OK\r\nContent-Le'],
      ['before the status line', ''],
    ])('that ends %s fails both text() and stream()', async (_where, bytes) => {
      const { origin } = await rawLoopback(socket => socket.end(bytes));
      const transport = nodeTransport();
      const text = async () => await (await transport({ ...get, origin })).text();
      const stream = async () =>
        await new Response((await transport({ ...getStream, origin })).stream()).text();
      await expect(text()).rejects.toMatchObject({ code: 'ECONNRESET' });
      await expect(stream()).rejects.toThrow();
    });

    test('that is reset before the first read fails the stream on that read', async () => {
      const { origin } = await rawLoopback(socket => {
        socket.write('HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"a":');
        setTimeout(() => socket.resetAndDestroy(), 20);
      });
      const response = await nodeTransport()({ ...getStream, origin });
      const stream = response.stream();
      await delay(60);
      await expect(new Response(stream).text()).rejects.toThrow();
    });

    test('that is not HTTP is rejected', async () => {
      const { origin } = await rawLoopback(socket => socket.end('SSH-2.0-OpenSSH_9.6\r\n'));
      await expect(send(origin)).rejects.toMatchObject({
        code: expect.stringMatching(/^HPE_/),
      });
    });
  });

  describe('a timeout', () => {
    stopTime();

    test('before the response headers throws TRANSPORT_TIMEOUT and closes the connection', async () => {
      const { origin, sockets, nextResponse } = await heldBack();
      const sending = failureOf(send(origin, { timeoutMs: 50 }));
      await nextResponse();
      expect(await whileTimePasses(sending)).toMatchObject({
        code: 'TRANSPORT_TIMEOUT',
        message: 'no response within 50 ms',
        unsent: false,
      });
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    testChunkTimeouts(nodeTransport());

    test.each([2 ** 40, Number.POSITIVE_INFINITY])(
      'of %d ms, beyond the range of setTimeout, does not fire immediately',
      async timeoutMs => {
        const { origin, nextResponse } = await heldBack();
        const sending = send(origin, { timeoutMs });
        const response = await nextResponse();
        vi.advanceTimersByTime(50);
        response.end('ok');
        expect(await sending).toBe('ok');
      },
    );

    test('while the request is queued for a connection counts as unsent', async () => {
      const { origin, nextResponse } = await heldBack();
      const transport = nodeTransport({ maxSockets: 1 });
      const first = failureOf(transport({ ...get, origin, timeoutMs: 200 }));
      await nextResponse();
      const second = failureOf(transport({ ...get, origin, timeoutMs: 50 }));
      expect(await whileTimePasses(second)).toMatchObject({
        message: 'no connection within 50 ms',
        unsent: true,
      });
      expect(provablyUnsent(await second)).toBe(true);
      expect(await whileTimePasses(first)).toMatchObject({ unsent: false });
    });

    test('or an abort of a request that waits for a connection does not affect the in-flight request', async () => {
      const { origin, nextResponse } = await heldBack();
      const transport = nodeTransport({ maxSockets: 1 });
      const first = transport({ ...get, origin });
      const firstResponse = await nextResponse();
      const controller = new AbortController();
      const waiting = [
        failureOf(transport({ ...get, origin, timeoutMs: 50 })),
        failureOf(transport({ ...get, origin, signal: controller.signal })),
      ];
      controller.abort(new Error('shutdown'));
      const ended = whileTimePasses(Promise.all(waiting));
      const held = new Promise(resolve => setImmediate(() => setTimeout(resolve, 5000, 'held up')));
      expect(await Promise.race([ended, held])).toMatchObject([{ unsent: true }, { message: 'shutdown' }]);
      firstResponse.end('ok');
      expect(await (await first).text()).toBe('ok');
    });
  });

  describe('an abort', () => {
    test('before the request opens no connection', async () => {
      const { origin, sockets } = await loopback(respondOk);
      const reason = new Error('shutdown');
      await expect(send(origin, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
      expect(sockets).toHaveLength(0);
    });

    test('while awaiting the headers throws the reason and closes the connection', async () => {
      const { origin, sockets } = await loopback(() => controller.abort(new Error('shutdown')));
      const controller = new AbortController();
      await expect(send(origin, { signal: controller.signal })).rejects.toThrow('shutdown');
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    test('with a non-Error reason throws that value', async () => {
      const { origin } = await loopback(() => controller.abort('enough'));
      const controller = new AbortController();
      await expect(send(origin, { signal: controller.signal })).rejects.toBe('enough');
    });

    test('in the middle of a text body rejects the request', async () => {
      const { origin } = await loopback((_request, response) => {
        response.write('{"a":');
        setTimeout(() => controller.abort(new Error('shutdown')), 20);
      });
      const controller = new AbortController();
      await expect(send(origin, { signal: controller.signal })).rejects.toThrow('shutdown');
    });

    test('fails an unread stream, even if all bytes have arrived', async () => {
      const { origin, sockets } = await loopback((_request, response) => response.end('x'.repeat(1000)));
      const controller = new AbortController();
      const response = await nodeTransport()({ ...getStream, origin, signal: controller.signal });
      const reader = response.stream().getReader();
      await delay(30);
      controller.abort(new Error('shutdown'));
      await expect(reader.read()).rejects.toThrow('shutdown');
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    test('after the response has no effect, and no listener is leaked', async () => {
      const { origin, sockets } = await loopback(respondOk);
      const controller = new AbortController();
      const added = vi.spyOn(controller.signal, 'addEventListener');
      const removed = vi.spyOn(controller.signal, 'removeEventListener');
      const transport = nodeTransport();
      for (let count = 0; count < 3; count++) {
        await (await transport({ ...get, origin, signal: controller.signal })).text();
      }
      expect(added).toHaveBeenCalledTimes(3);
      expect(removed).toHaveBeenCalledTimes(3);
      controller.abort();
      expect(await (await transport({ ...get, origin })).text()).toBe('{"a":1}');
      expect(sockets).toHaveLength(1);
    });
  });

  describe('a response stream', () => {
    test('applies backpressure to the server', async () => {
      let written = 0;
      const { origin } = await loopback(async (_request, response) => {
        for (let count = 0; count < 200 && !response.destroyed; count++) {
          written += 1e5;
          if (!response.write(Buffer.alloc(1e5))) await once(response, 'drain').catch(() => {});
        }
        response.end();
      });
      const response = await nodeTransport()({ ...getStream, origin });
      const reader = response.stream().getReader();
      await reader.read();
      await delay(100);
      expect(written).toBeLessThan(1.5e7);
      let length = 0;
      for (let next = await reader.read(); !next.done; next = await reader.read())
        length += next.value.length;
      expect(length).toBeGreaterThan(1.9e7);
      expect(written).toBe(2e7);
    });

    test.each([0, 1])('that is cancelled after %i reads closes its connection', async reads => {
      const { origin, sockets } = await loopback(
        (_request, response) => void response.write('x'.repeat(1000)),
      );
      const response = await nodeTransport()({ ...getStream, origin });
      const reader = response.stream().getReader();
      for (let count = 0; count < reads; count++) await reader.read();
      await reader.cancel();
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    test('that is cancelled resolves a pending read as done', async () => {
      const { origin } = await loopback((_request, response) => void response.writeHead(200).flushHeaders());
      const response = await nodeTransport()({ ...getStream, origin });
      const reader = response.stream().getReader();
      const pending = reader.read();
      await reader.cancel();
      expect(await pending).toEqual({ done: true, value: undefined });
    });
  });

  describe('a streamed request body', () => {
    async function* pieces(count: number, size = 1000): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < count; at++) yield new Uint8Array(size).fill(97);
    }
    const post = { ...getStream, method: 'POST' };

    test('arrives complete, with chunked encoding', async () => {
      const { origin } = await loopback(async (request, response) => {
        expect(request.headers['transfer-encoding']).toBe('chunked');
        response.end(String((await bodyOf(request)).length));
      });
      expect(await send(origin, { ...post, body: pieces(100) })).toBe('100000');
    });

    test('applies backpressure to its source', async () => {
      let produced = 0;
      async function* counted(): AsyncGenerator<Uint8Array> {
        for (let at = 0; at < 400; at++) {
          produced++;
          yield new Uint8Array(1e5);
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
      const sent = send(origin, { ...post, body: counted() });
      await delay(150);
      expect(produced).toBeLessThan(200);
      proceed();
      expect(await sent).toBe(String(400 * 1e5));
    });

    test('whose source fails aborts the request with INVALID_INPUT', async () => {
      const { origin, sockets } = await loopback((request, response) => {
        request.resume();
        request.once('end', () => response.end('complete'));
        request.on('error', () => {});
      });
      async function* failing(): AsyncGenerator<Uint8Array> {
        yield new Uint8Array(10);
        throw new Error('disk');
      }
      await expect(send(origin, { ...post, body: failing() })).rejects.toMatchObject({
        code: 'INVALID_INPUT',
        message: 'body: its source could not be read to the end; the request was aborted',
        cause: { message: 'disk' },
      });
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    test('is not sent if the server rejects 100-continue, and the error response is returned', async () => {
      let begun = false;
      let ended = false;
      async function* watched(): AsyncGenerator<Uint8Array> {
        try {
          begun = true;
          yield* pieces(10_000, 1e5);
        } finally {
          ended = true;
        }
      }
      const { origin, server } = await loopback(() => {});
      server.on('checkContinue', (_request, response: ServerResponse) => {
        response.writeHead(403, { Connection: 'close' }).end('{"errors":["permission denied"]}');
      });
      const response = await nodeTransport()({ ...post, origin, body: watched() });
      expect(response.status).toBe(403);
      expect(await response.text()).toBe('{"errors":["permission denied"]}');
      expect({ begun, ended }).toEqual({ begun: false, ended: false });
    });

    test('that is rejected mid-upload stops, and its source is closed', async () => {
      let ended = false;
      async function* watched(): AsyncGenerator<Uint8Array> {
        try {
          yield* pieces(100_000, 1000);
        } finally {
          ended = true;
        }
      }
      const { origin } = await loopback((request, response) => {
        request.once('data', () => response.writeHead(413).end('too large'));
      });
      const response = await nodeTransport()({ ...post, origin, body: watched() });
      expect(response.status).toBe(413);
      expect(await response.text()).toBe('too large');
      await vi.waitFor(() => expect(ended).toBe(true), patiently);
    });

    test('is closed after an early redirect or a failed connection', async () => {
      const { origin, server } = await loopback(respondOk);
      server.on('checkContinue', (_request, response) => void response.writeHead(307).end());
      for (const address of [origin, 'unix:///nowhere/bao.sock']) {
        const body = Readable.from([Buffer.alloc(10), Buffer.alloc(10)]);
        await send(address, { method: 'POST', body }).catch(() => {});
        await vi.waitFor(() => expect(body.destroyed).toBe(true), patiently);
      }
    });

    test('whose source fails before 100 Continue throws INVALID_INPUT', async () => {
      const { origin, server } = await loopback(respondOk);
      server.on('checkContinue', () => {});
      const error = await failureOf(
        send(origin, { method: 'POST', body: createReadStream('/nowhere/raft.snap') }),
      );
      expect(error).toMatchObject({ code: 'INVALID_INPUT', cause: { code: 'ENOENT' } });
    });

    test('is sent after one second if the server ignores 100-continue', async () => {
      const { origin } = await rawLoopback(socket => {
        socket.on('data', piece => {
          if (String(piece).endsWith('0\r\n\r\n'))
            socket.end('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok');
        });
      });
      expect(await send(origin, { ...post, body: pieces(1) })).toBe('ok');
    });

    test('is closed when the caller aborts', async () => {
      let ended = false;
      async function* endless(): AsyncGenerator<Uint8Array> {
        try {
          for (;;) yield new Uint8Array(1e5);
        } finally {
          ended = true;
        }
      }
      const { origin } = await loopback(
        request => void request.once('data', () => controller.abort(new Error('enough'))),
      );
      const controller = new AbortController();
      const sent = send(origin, { ...post, body: endless(), signal: controller.signal });
      await expect(sent).rejects.toThrow('enough');
      await vi.waitFor(() => expect(ended).toBe(true), patiently);
    });

    test('is closed when the caller aborts while its source is stalled', async () => {
      const { origin } = await loopback(
        request => void request.once('data', () => controller.abort(new Error('enough'))),
      );
      const controller = new AbortController();
      const source = new Readable({ read() {} });
      source.push('a piece, and no other');
      const sent = send(origin, { ...post, body: source, signal: controller.signal });
      await expect(sent).rejects.toThrow('enough');
      await vi.waitFor(() => expect(source.destroyed).toBe(true), patiently);
    });

    test.each([10, 1e6])('of %i bytes in one buffer arrives complete', async length => {
      const { origin } = await loopback(async (request, response) => {
        response.end(`${request.headers['content-length']} ${(await bodyOf(request)).length}`);
      });
      const headers = { 'Content-Length': String(length) };
      const body = new Uint8Array(length).fill(97);
      expect(await send(origin, { ...post, headers, body })).toBe(`${length} ${length}`);
    });
  });
});
