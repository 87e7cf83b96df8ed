import { channel } from 'node:diagnostics_channel';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import { HttpResponse, http as msw } from 'msw';
import { setupServer } from 'msw/node';
import { expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { loopback } from './loopback.ts';

const respondOk = (_request: IncomingMessage, response: ServerResponse): void =>
  void response.end('{"sealed":false}');

test('no header is lost when a tracer copies the headers to add its own', async () => {
  const { origin } = await loopback(({ headers }, response) => response.end(JSON.stringify(headers)));
  const { request } = http;
  vi.spyOn(http, 'request').mockImplementation(given => {
    const options = given as http.RequestOptions;
    return request({ ...options, headers: { ...(options.headers as object), traceparent: 'added' } });
  });
  onTestFinished(() => void vi.restoreAllMocks());
  const response = await nodeTransport()({
    origin,
    method: 'GET',
    path: '/v1/x',
    headers: { own: 'kept' },
    streams: false,
  });
  expect(JSON.parse(await response.text())).toMatchObject({ own: 'kept', traceparent: 'added' });
});

test('MSW intercepts the requests of a client that has already been used', async () => {
  const { origin } = await loopback(respondOk);
  const vault = new VaultClient({ address: origin, transport: nodeTransport() });
  expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
  const server = setupServer(
    msw.get(`${origin}/v1/sys/seal-status`, () => HttpResponse.json({ sealed: true })),
  );
  server.listen();
  expect(await vault.sys.sealStatus().finally(() => server.close())).toEqual({ sealed: true });
  expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
});

test('a library that wraps http.request sees every request', async () => {
  const { origin } = await loopback(respondOk);
  const request = vi.spyOn(http, 'request');
  onTestFinished(() => request.mockRestore());
  await new VaultClient({
    address: origin,
    transport: nodeTransport(),
  }).sys.sealStatus();
  expect(request).toHaveBeenCalledTimes(1);
});

test('a subscriber to the node:http diagnostics channel sees every request', async () => {
  const { origin } = await loopback(respondOk);
  const started = channel('http.client.request.start');
  const listener = vi.fn();
  started.subscribe(listener);
  onTestFinished(() => void started.unsubscribe(listener));
  await new VaultClient({
    address: origin,
    transport: nodeTransport(),
  }).sys.sealStatus();
  expect(listener).toHaveBeenCalledTimes(1);
});
