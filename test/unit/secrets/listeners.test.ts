import { expect, it, vi } from 'vitest';
import { LeaseSet, watchSecret } from '../../../src/secrets/index.ts';
import { kvOnFake } from './kv-on-fake.ts';

it('a secret watch calls a listener until it unsubscribes', async () => {
  const { vault } = await kvOnFake('2');
  const watch = await watchSecret(vault, { mount: 'kv', path: 'app', onChange() {} });
  const types: string[] = [];
  const unsubscribe = watch.onEvent(event => types.push(event.type));
  for (const a of [2, 3]) {
    await vault.kv('kv').write('app', { a });
    await watch.check();
    unsubscribe();
  }
  watch.close();
  expect(types).toEqual(['changed']);
});

it('a lease set delivers the same event to a listener and to an async iterator', async () => {
  const { vault, overrides } = await kvOnFake('2');
  overrides.set('GET db/creds/app', [
    200,
    { lease_id: 'db/creds/app/1', lease_duration: 60, renewable: true, data: {} },
  ]);
  const leases = new LeaseSet(vault);
  const listener = vi.fn();
  leases.onEvent(listener);
  const first = leases.events[Symbol.asyncIterator]().next();
  await leases.issue('db/creds/app');
  await leases.close({ revoke: false });
  expect(listener).toHaveBeenNthCalledWith(1, (await first).value);
});
