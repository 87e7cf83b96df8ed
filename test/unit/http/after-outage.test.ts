// @module-tag heavy

import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { unsealNode } from '../../../src/lifecycle/index.ts';
import type { FakeCluster } from '../../../src/testing/index.ts';
import { type UnsealedCluster, unsealedCluster } from '../../support/fake-cluster.ts';

const calls = {
  read: (vault: VaultClient) => vault.auth.token.lookupSelf(),
  write: (vault: VaultClient) => vault.sys.policies.write('app', '# empty'),
  'write that is not idempotent': (vault: VaultClient) => vault.auth.token.create({ policies: ['default'] }),
};

const failures = {
  killed: (fake: FakeCluster, id: string) => fake.kill(id),
  sealed: (fake: FakeCluster, id: string) => fake.seal(id),
  'cut off': (fake: FakeCluster, id: string) => fake.partition([id]),
};

const rows = Object.entries(calls).flatMap(([call, run]) =>
  Object.entries(failures).flatMap(([failure, fail]) =>
    ['node1', 'node2', 'node3'].map(id => ({ call, run, failure, fail, id })),
  ),
);

/** Seals every node but one, and sends writes for a minute. Returns a function that unseals them. */
async function outage({ fake, shares, nodeOf }: UnsealedCluster, vault: VaultClient, survivor: string) {
  const others = fake.nodes.map(({ id }) => id).filter(id => id !== survivor);
  for (const id of others) fake.seal(id);
  fake.clock.advance('15s');
  for (const endMs = fake.clock.now() + 60_000; fake.clock.now() < endMs; fake.clock.advance('1s'))
    await calls.write(vault).catch(() => {});
  return async () => {
    for (const id of others) await unsealNode(nodeOf(id).vault, shares);
    fake.elect(others[0] as string);
  };
}

async function expectPrompt(fake: FakeCluster, call: () => Promise<unknown>): Promise<void> {
  const startMs = fake.clock.now();
  await call();
  expect(fake.clock.now() - startMs).toBeLessThan(2000);
}

describe.each(['vault-2.0', 'openbao-2.7', 'openbao-2.6'] as const)(
  'on %s, after only one node has responded for a minute',
  flavor => {
    it.for(rows)('a $call finds the others once $id is $failure', async ({ run, fail, id }) => {
      const cluster = unsealedCluster({ flavor });
      const { fake, vault } = cluster;
      await run(vault);
      const unsealOthers = await outage(cluster, vault, id);
      fail(fake, id);
      await unsealOthers();
      await expectPrompt(fake, () => run(vault));
    });

    it.for([{}, { attempts: 1 }])('writes leave it if it names a dead leader (retry: %o)', async retry => {
      const cluster = unsealedCluster({ flavor, nodes: 5 });
      const { fake } = cluster;
      const vault = cluster.connect({ retry });
      await calls.write(vault);
      const unsealOthers = await outage(cluster, vault, 'node5');
      await unsealOthers();
      fake.clock.advance(100);
      fake.partition(['node5']);
      fake.kill('node1');
      fake.elect('node2');
      await expectPrompt(fake, async () => {
        // Without retries, calls fail until the search has ended.
        for (let left = retry.attempts ? 6 : 0; left > 0; left--) {
          await calls.write(vault).catch(() => {});
          fake.clock.advance(250);
        }
        await calls.write(vault);
      });
    });
  },
);
