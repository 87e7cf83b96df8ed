import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { abortDuringSleep } from '../seal/abort-during-sleep.ts';

it('a KV write with a lost response throws NETWORK, not ABORTED, if aborted while it checks whether it was applied', async () => {
  const fake = createFakeVault({ seed: 1 });
  fake.clock.freeze();
  let ticks = 0;
  // The client does not wait on a clock that stands still.
  const clock = { ...movingClock(fake), monotonicMs: () => fake.clock.now() + ticks++ / 1000 };
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    clock,
  });
  fake.faults.on({ method: 'POST', path: 'secret/data/app' }).reset('after-commit').times(1);
  const code = await abortDuringSleep(
    clock,
    () => fake.requests.match({ path: '/v1/sys/health' }).length > 0,
    signal => vault.kv('secret').write('app', { colour: 'red' }, { signal }),
  );
  // The write may have been applied, so its own error is thrown instead of ABORTED.
  expect(code).toBe('NETWORK');
});
