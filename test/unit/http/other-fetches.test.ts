import { PassThrough, Readable } from 'node:stream';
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

  test('a stream is rejected before anything is sent, and its source is closed', async () => {
    const close = vi.fn(async () => ({ done: true, value: undefined }) as const);
    const body = {
      [Symbol.asyncIterator]: () => ({ next: async () => ({ value: Buffer.of(1) }), return: close }),
    };
    const respond = vi.fn((init: RequestInit) => (init.body instanceof Readable ? {} : [String(init.body)]));
    await expect(send(respond, { body })).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: expect.stringMatching(/cannot upload a stream.*Uint8Array/),
    });
    expect(respond).toHaveBeenCalledOnce();
    await vi.waitFor(() => expect(close).toHaveBeenCalled(), patiently);
  });
});

test('a fetch may print the body that it has read', async () => {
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
