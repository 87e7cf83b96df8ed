import type { IncomingMessage } from 'node:http';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { RequestTimer } from '../../../src/http/request-timer.ts';
import { readTextBody } from '../../../src/node/transport/text-body.ts';

test('an endless response fails with TRANSPORT_TOO_LARGE before it exceeds the string length limit', async () => {
  const incoming = Object.assign(new PassThrough(), { headers: {} }) as unknown as IncomingMessage;
  const watch = new RequestTimer({
    timeoutMs: undefined,
    signal: undefined,
    abort: reason => incoming.destroy(reason as Error),
  });
  const text = readTextBody(incoming, watch, { method: 'GET' });
  const piece = Buffer.alloc(2 ** 27);
  for (let count = 0; count < 4; count++) incoming.emit('data', piece);
  await expect(text).rejects.toMatchObject({ code: 'TRANSPORT_TOO_LARGE' });
  expect(incoming.destroyed).toBe(true);
});
