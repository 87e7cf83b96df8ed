import type { IncomingMessage } from 'node:http';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { RequestTimer } from '../../../src/http/request-timer.ts';
import { ConnectionExpiry } from '../../../src/node/transport/connection-expiry.ts';
import { nodeResponse } from '../../../src/node/transport/node-response.ts';

test('an endless response fails with TRANSPORT_TOO_LARGE before it exceeds the string length limit', async () => {
  const incoming = Object.assign(new PassThrough(), { rawHeaders: [] }) as unknown as IncomingMessage;
  const watch = new RequestTimer({
    timeoutMs: undefined,
    signal: undefined,
    abort: reason => incoming.destroy(reason as Error),
  });
  const request = { method: 'GET', origin: '', path: '/', headers: {} };
  const text = nodeResponse(incoming, watch, request, new ConnectionExpiry()).text();
  const piece = Buffer.alloc(2 ** 27);
  for (let count = 0; count < 4; count++) incoming.emit('data', piece);
  await expect(text).rejects.toMatchObject({ code: 'TRANSPORT_TOO_LARGE' });
  expect(incoming.destroyed).toBe(true);
});
