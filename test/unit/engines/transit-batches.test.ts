import { expect, it } from 'vitest';
import { transit } from '../../../src/engines/transit/index.ts';
import { hookedFake } from './hooked-fake.ts';

async function setUp() {
  const bodies: string[] = [];
  const { fake, root, vault } = hookedFake((request, send) => {
    if (request.method === 'POST') bodies.push(String(request.body));
    return send();
  });
  await root.sys.mounts.enable('transit', { type: 'transit' });
  return { bodies, engine: transit(vault), fault: () => fake.faults.on({ path: 'transit/*' }) };
}

it('encryptMany reads ahead a bounded number of items, and closes its source when aborted', async () => {
  const { engine } = await setUp();
  let [taken, handled, closed] = [0, 0, false];
  async function* endless() {
    try {
      for (;;) yield `${taken++}`;
    } finally {
      closed = true;
    }
  }
  const stop = new AbortController();
  await expect(async () => {
    for await (const { item } of engine.encryptMany('k', endless(), {
      batchSize: 5,
      concurrency: 2,
      signal: stop.signal,
    })) {
      expect(item).toBe(`${handled++}`);
      expect(taken - handled).toBeLessThanOrEqual(10);
      if (handled === 42) stop.abort();
    }
  }).rejects.toMatchObject({ code: 'ABORTED' });
  expect([handled, closed]).toEqual([42, true]);
});

it('encryptMany does not send unknown fields of an item, and splits a batch that is too large for OpenBao', async () => {
  const { engine, bodies } = await setUp();
  const rows = Array.from({ length: 300 }, () => ({ plaintext: 'a', associated_data: 'b', email: 'c' }));
  const progress: number[] = [];
  await Array.fromAsync(
    engine.encryptMany('k', rows, { batchSize: 1000, onProgress: ({ done }) => progress.push(done) }),
  );
  expect([bodies.length, progress]).toEqual([2, [245, 300]]);
  expect(bodies.join()).not.toContain('email');
});

it('encryptMany retries a batch after a server error', async () => {
  const { engine, fault } = await setUp();
  fault()
    .respond(500, { errors: ['internal error'] })
    .times(2);
  expect(await Array.fromAsync(engine.encryptMany('k', ['a', 'b']))).toHaveLength(2);
});

it('encryptMany throws PROTOCOL if the response has too few results', async () => {
  const { engine, fault } = await setUp();
  fault().respond(200, { data: { batch_results: [{ ciphertext: 'vault:v1:AAAA' }] } });
  await expect(Array.fromAsync(engine.encryptMany('k', ['a', 'b']))).rejects.toMatchObject({
    code: 'PROTOCOL',
  });
});
