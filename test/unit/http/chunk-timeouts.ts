import { expect, test, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { failureOf } from '../../support/failure.ts';
import { heldBack, whileTimePasses } from '../node/loopback.ts';

/** Tests a transport's timeout once the response has begun. Call it in a `describe` with fake timers. */
export function testChunkTimeouts(transport: Transport): void {
  const get = { method: 'GET', path: '/v1/x', headers: {}, timeoutMs: 50 } as const;

  test('fails a response that stalls between two chunks, whether it is read as text or as a stream', async () => {
    const { origin, nextResponse } = await heldBack();
    const sending = failureOf(
      transport({ ...get, origin, streams: false }).then(response => response.text()),
    );
    (await nextResponse()).write('{"a":');
    expect(await whileTimePasses(sending)).toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    const responding = transport({ ...get, origin });
    (await nextResponse()).write('{"a":');
    const text = failureOf(new Response((await responding).stream()).text());
    expect(await whileTimePasses(text)).toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
  });

  test('restarts with every chunk', async () => {
    const { origin, nextResponse } = await heldBack();
    const responding = transport({ ...get, origin, timeoutMs: 120 });
    const response = await nextResponse();
    response.write('x');
    const reader = (await responding).stream().getReader();
    for (let count = 0; count < 6; count++) {
      expect(Buffer.from((await reader.read()).value ?? []).toString()).toBe('x');
      vi.advanceTimersByTime(100);
      response.write('x');
    }
    response.end();
  });

  test('does not count the time that a slow reader takes', async () => {
    const { origin, nextResponse } = await heldBack();
    const responding = transport({ ...get, origin });
    (await nextResponse()).end('x'.repeat(300_000));
    const reader = (await responding).stream().getReader();
    let length = 0;
    for (;;) {
      vi.advanceTimersByTime(80);
      const { done, value } = await reader.read();
      if (done) break;
      length += value.length;
    }
    expect(length).toBe(300_000);
  });
}
