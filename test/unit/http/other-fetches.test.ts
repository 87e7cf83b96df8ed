import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, test, vi } from 'vitest';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import type { TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import { patiently } from '../node/loopback.ts';

function send(
  respond: (init: RequestInit) => object | Promise<object | undefined>,
  request?: Partial<TransportRequest>,
): Promise<TransportResponse> {
  const transport = fetchTransport(
    async (_, init = {}) => ({ status: 200, headers: new Headers(), ...(await respond(init)) }) as Response,
  );
  return transport({
    method: 'POST',
    origin: 'https://vault.example',
    path: '/v1/x',
    headers: {},
    ...request,
  });
}

describe.each([
  ['a Node stream', () => ({ body: Readable.from([Buffer.from('ke'), Buffer.from('ys')]) })],
  ['only arrayBuffer()', () => ({ arrayBuffer: async () => new TextEncoder().encode('keys').buffer })],
  ['only text()', () => ({ text: async () => 'keys' })],
])('a response of fetch that has %s', (_, respond) => {
  test('is read as text and as a stream', async () => {
    expect(await (await send(respond)).text()).toBe('keys');
    expect(await new Response((await send(respond)).stream()).text()).toBe('keys');
  });

  test('has the size limit', async () => {
    await expect((await send(respond, { maxTextBytes: 3 })).text()).rejects.toThrow('larger than 3 bytes');
  });
});

describe('with a fetch like node-fetch', () => {
  test('cancelling a download aborts its request', async () => {
    let signal: RequestInit['signal'];
    const response = await send(init => {
      signal = init.signal;
      return { body: new PassThrough() };
    });
    await response.stream().cancel();
    expect(signal?.aborted).toBe(true);
  });

  test('an error before the first read is not lost', async () => {
    const body = new PassThrough().on('error', () => {});
    const response = await send(() => ({ body }));
    body.emit('error', new Error('reset'));
    await expect(response.text()).rejects.toThrow('reset');
  });

  test.each([
    ['fails', () => Promise.reject(new Error('reset'))],
    ['is denied early', () => ({ status: 403, body: Readable.from([]) })],
  ])('an upload that %s closes its source', async (_, respond) => {
    const close = vi.fn(async () => ({ done: true, value: undefined }) as const);
    const body = {
      [Symbol.asyncIterator]: () => ({ next: async () => ({ value: Buffer.of(1) }), return: close }),
    };
    const sent = send(init => (init.body instanceof Readable ? respond() : [String(init.body)]), { body });
    await Promise.allSettled([sent.then(response => response.text())]);
    await vi.waitFor(() => expect(close).toHaveBeenCalled(), patiently);
  });

  test('an upload is sent once, as a Node stream', async () => {
    const sent: string[] = [];
    const response = await send(
      async ({ body }) => void sent.push(body instanceof Readable ? await text(body) : String(body)),
      { body: Readable.from([Buffer.from('snapshot')]) },
    );
    await response.text();
    expect(sent).toEqual(['snapshot']);
  });
});

test('an upload is not sent again if fetch prints the body that it has read', async () => {
  const sent: string[] = [];
  const respond = async ({ body }: RequestInit): Promise<never> => {
    sent.push(await new Response(body).text());
    throw new Error(`cannot send ${body}`);
  };
  await expect(send(respond, { body: Readable.from([Buffer.from('snapshot')]) })).rejects.toThrow(
    'cannot send',
  );
  expect(sent).toEqual(['snapshot']);
});

test('an upload is not sent again if fetch has read from it after a failed conversion', async () => {
  const respond = vi.fn(async ({ body }: RequestInit): Promise<never> => {
    expect(() => String(body)).toThrow('cannot upload a stream');
    const reader = (body as ReadableStream).getReader();
    await reader.read();
    reader.releaseLock();
    throw new Error('reset');
  });
  const body = Readable.from([Buffer.from('snap'), Buffer.from('shot')]);
  await expect(send(respond, { body })).rejects.toThrow('reset');
  expect(respond).toHaveBeenCalledOnce();
});
