import { expect, it } from 'vitest';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { responseOf } from '../../support/response-of.ts';
import { memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };
const datePolicy = 'key-shares';

it('a second rekey updates the share creation date in the policy named by "datePolicy", even if snapshots are denied', async () => {
  const { fake, vault, keys } = openCluster(
    send => async request =>
      request.path.endsWith('/snapshot')
        ? responseOf(403, '{"errors":["permission denied"]}')
        : await send(request),
  );
  const keyStore = memoryStore();
  await rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore, datePolicy });
  const first = await vault.sys.policies.read(datePolicy);
  fake.clock.advance(1000);
  const shares = keyStore.keys?.keys ?? [];
  await rekeyCluster(vault, { backup: false, ...scheme, shares, keyStore: memoryStore(), datePolicy });
  expect((await vault.sys.policies.read(datePolicy)).policy).not.toBe(first.policy);
});

it('a rerun of a completed rekey writes the missing share creation date to the policy named by "datePolicy"', async () => {
  const { vault, keys } = openCluster();
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore: memoryStore() };
  await rekeyCluster(vault, plan);
  await rekeyCluster(vault, { ...plan, datePolicy });
  expect((await vault.sys.policies.read(datePolicy)).policy).toContain('were made at');
});
