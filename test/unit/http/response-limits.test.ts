import { once } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { failureOf } from '../../support/failure.ts';
import { heldBack, loopback, patiently, stopTime } from '../node/loopback.ts';
import { turns } from '../testing/turns.ts';

const get = { method: 'GET', path: '/v1/x', headers: {} } as const;

describe.each<[string, Transport]>([
  ['node:http', nodeTransport()],
  ['node:http', nodeTransport()],
  ['fetch', fetchTransport()],
])('over %s', (_name, transport) => {
  async function read(request: Partial<TransportRequest> & { readonly origin: string }): Promise<string> {
    return await (await transport({ ...get, ...request })).text();
  }

  describe.each([[false], [undefined]])('for a response that is read as text (streams: %s)', streams => {
    test('a body that exceeds maxTextBytes fails the request and closes its connection', async () => {
      const closed: Promise<unknown>[] = [];
      const { origin } = await loopback((request, response) => {
        closed.push(once(request.socket, 'close'));
        const write = (): void => {
          if (response.destroyed) return;
          response.write('x'.repeat(5000));
          setImmediate(write);
        };
        write();
      });
      expect(await failureOf(read({ origin, streams, maxTextBytes: 20_000 }))).toMatchObject({
        code: 'TRANSPORT_TOO_LARGE',
        message: 'the response is larger than 20000 bytes',
      });
      await Promise.all(closed);
      expect(closed).toHaveLength(1);
    });

    test('a Content-Length above maxTextBytes is rejected before the body arrives', async () => {
      const { origin, sockets } = await loopback((_request, response) =>
        response.writeHead(200, { 'Content-Length': 2 ** 40 }).flushHeaders(),
      );
      const failure = await failureOf(read({ origin, streams, maxTextBytes: 32 << 20 }));
      expect(failure).toMatchObject({ message: 'the response is larger than 32 MB' });
      await vi.waitFor(() => expect(sockets.every(socket => socket.destroyed)).toBe(true), patiently);
    });

    test('a body of exactly maxTextBytes is accepted, and HEAD ignores the limit', async () => {
      const { origin } = await loopback((_request, response) => response.end('x'.repeat(1000)));
      expect(await read({ origin, streams, maxTextBytes: 1000 })).toHaveLength(1000);
      expect(await read({ origin, streams, maxTextBytes: 10, method: 'HEAD' })).toBe('');
    });
  });

  test('maxTextBytes does not limit a response that is read as a stream', async () => {
    const { origin } = await loopback((_request, response) => response.end('x'.repeat(1000)));
    const response = await transport({ ...get, origin, streams: true, maxTextBytes: 10 });
    expect(await new Response(response.stream()).text()).toHaveLength(1000);
  });

  test('an oversized response throws PROTOCOL with a hint, and is not retried', async () => {
    let requests = 0;
    const { origin } = await loopback((_request, response) => {
      requests++;
      response.end(`{"sealed":false,"x":"${'x'.repeat(1000)}"}`);
    });
    const limited: Transport = request => transport({ ...request, maxTextBytes: 100 });
    await expect(
      new VaultClient({ address: origin, transport: limited }).sys.sealStatus(),
    ).rejects.toMatchObject({
      code: 'PROTOCOL',
      retryable: false,
      message:
        `GET /sys/seal-status: ${origin}: the response is larger than 100 bytes; ` +
        'request less at once, or check that Vault is at this address',
    });
    expect(requests).toBe(1);
  });

  describe('totalTimeoutMs', () => {
    stopTime();

    test('aborts a response that trickles in', async () => {
      const { origin, nextResponse } = await heldBack();
      const reading = failureOf(read({ origin, timeoutMs: 60_000, totalTimeoutMs: 300 }));
      const response = await nextResponse();
      for (let elapsedMs = 0; elapsedMs < 300; elapsedMs += 50) {
        response.write(' ');
        await turns();
        vi.advanceTimersByTime(50);
      }
      await turns();
      response.end();
      expect(await reading).toMatchObject({
        code: 'TRANSPORT_TIMEOUT',
        message: 'no complete response within 300 ms',
      });
    });

    test('does not abort a stream', async () => {
      const { origin, nextResponse } = await heldBack();
      const responding = transport({ ...get, origin, totalTimeoutMs: 100 });
      const response = await nextResponse();
      response.write('x');
      const reader = (await responding).stream().getReader();
      await reader.read();
      const next = reader.read();
      vi.advanceTimersByTime(1000);
      response.write('y');
      expect(Buffer.from((await next).value ?? []).toString()).toBe('y');
      response.end();
    });
  });
});

test('many requests on one signal cause no MaxListenersExceededWarning', async () => {
  const warnings: Error[] = [];
  const note = (warning: Error): void => void warnings.push(warning);
  process.on('warning', note);
  const { origin } = await loopback((_request, response) =>
    setTimeout(() => response.end('{"sealed":false}'), 20),
  );
  for (const transport of [nodeTransport(), fetchTransport()]) {
    const vault = new VaultClient({ address: origin, transport });
    const { signal } = new AbortController();
    await Promise.all(Array.from({ length: 15 }, () => vault.sys.sealStatus({ signal })));
  }
  await new Promise(resolve => setTimeout(resolve, 10));
  process.off('warning', note);
  expect(warnings).toEqual([]);
});
