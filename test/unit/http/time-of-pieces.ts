import { expect, test, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { failureOf } from '../../support/failure.ts';
import { heldBack, whileTimePasses } from '../node/loopback.ts';

/** How any transport counts time once an answer has begun; for a `describe` in which time stands still. */
export function testTimeOfPieces(transport: Transport): void {
  const get = { method: 'GET', path: '/v1/x', headers: {}, timeoutMs: 50 } as const;

  test('runs out between two pieces, of a text and of a stream', async () => {
    const { origin, asked } = await heldBack();
    const sending = failureOf(
      transport({ ...get, origin, streams: false }).then(response => response.text()),
    );
    (await asked()).write('{"a":');
    expect(await whileTimePasses(sending)).toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    const answering = transport({ ...get, origin });
    (await asked()).write('{"a":');
    const text = failureOf(new Response((await answering).stream()).text());
    expect(await whileTimePasses(text)).toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
  });

  test('starts anew with every piece', async () => {
    const { origin, asked } = await heldBack();
    const answering = transport({ ...get, origin, timeoutMs: 120 });
    const response = await asked();
    response.write('x');
    const reader = (await answering).stream().getReader();
    for (let count = 0; count < 6; count++) {
      expect(Buffer.from((await reader.read()).value ?? []).toString()).toBe('x');
      vi.advanceTimersByTime(100);
      response.write('x');
    }
    response.end();
  });

  test("that a reader takes is not the server's", async () => {
    const { origin, asked } = await heldBack();
    const answering = transport({ ...get, origin });
    (await asked()).end('x'.repeat(300_000));
    const reader = (await answering).stream().getReader();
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
