import { channel } from 'node:diagnostics_channel';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import { HttpResponse, http as msw } from 'msw';
import { setupServer } from 'msw/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { isWatched } from '../../../src/node/transport/http1/is-watched.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { loopback } from '../loopback.ts';

const answerOk = (_request: IncomingMessage, response: ServerResponse): void =>
  void response.end('{"sealed":false}');

test('nobody watches by default, on this version of Node too', () => {
  expect(isWatched()).toBe(false);
});

test('MSW answers requests of a client that was used before', async () => {
  const { origin } = await loopback(answerOk);
  const vault = new VaultClient({ address: origin, transport: nodeTransport({ useNodeHttp: false }) });
  expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
  const server = setupServer(
    msw.get(`${origin}/v1/sys/seal-status`, () => HttpResponse.json({ sealed: true })),
  );
  server.listen();
  onTestFinished(() => server.close());
  expect(await vault.sys.sealStatus()).toEqual({ sealed: true });
  server.close();
  expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
});

test('a library that wraps http.request sees every request', async () => {
  const { origin } = await loopback(answerOk);
  const request = vi.spyOn(http, 'request');
  onTestFinished(() => request.mockRestore());
  await new VaultClient({
    address: origin,
    transport: nodeTransport({ useNodeHttp: false }),
  }).sys.sealStatus();
  expect(request).toHaveBeenCalledTimes(1);
});

test("whoever listens to node:http's diagnostics channel hears of every request", async () => {
  const { origin } = await loopback(answerOk);
  const started = channel('http.client.request.start');
  const listener = vi.fn();
  started.subscribe(listener);
  onTestFinished(() => void started.unsubscribe(listener));
  await new VaultClient({
    address: origin,
    transport: nodeTransport({ useNodeHttp: false }),
  }).sys.sealStatus();
  expect(listener).toHaveBeenCalledTimes(1);
});
