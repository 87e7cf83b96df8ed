/** The client retries for 30 seconds, but Vitest stops a test after five. Fake timers skip the wait. */
import { VaultClient } from '@org/vault-lifecycle';
import { createFakeVault } from '@org/vault-lifecycle/testing';
import { afterEach, expect, test, vi } from 'vitest';

afterEach(() => vi.useRealTimers());

test('a read fails if the outage outlasts the retries', async () => {
  vi.useFakeTimers();
  const fake = createFakeVault();
  const client = new VaultClient(fake.clientOptions);
  const kv = client.kv('secret');
  await kv.write('app', { mode: 'test' });

  fake.faults.on({ path: 'secret/*' }).respond(503);
  const failure = kv.get('app').catch(error => error);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await failure).toMatchObject({ code: 'NO_ACTIVE_NODE', status: 503 });
});
