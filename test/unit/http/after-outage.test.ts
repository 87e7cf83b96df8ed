// @module-tag heavy

import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { unsealNode } from '../../../src/lifecycle/index.ts';
import type { FakeCluster } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';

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

describe.each(['vault-2.0', 'openbao-2.7', 'openbao-2.6'] as const)(
  'on %s, after only one node has responded for a minute',
  flavor => {
    it.for(rows)('a $call finds the others once $id is $failure', async ({ run, fail, id }) => {
      const { fake, vault, shares, nodeOf } = unsealedCluster({ flavor });
      await run(vault);
      const others = fake.nodes.map(node => node.id).filter(other => other !== id);
      for (const other of others) fake.seal(other);
      fake.clock.advance('15s');
      for (const endMs = fake.clock.now() + 60_000; fake.clock.now() < endMs; fake.clock.advance('1s'))
        await calls.write(vault).catch(() => {});
      fail(fake, id);
      for (const other of others) await unsealNode(nodeOf(other).vault, shares);
      fake.elect(others[0] as string);

      const startMs = fake.clock.now();
      await run(vault);
      expect(fake.clock.now() - startMs).toBeLessThan(2000);
    });
  },
);
