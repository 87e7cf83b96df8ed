import { expect, it } from 'vitest';
import { VaultClient } from '../../src/index.ts';
import { restoreSnapshot } from '../../src/lifecycle/index.ts';
import { createFakeCluster } from '../../src/testing/index.ts';
import { movingClock } from '../support/moving-clock.ts';

// What 0.5.0 gave for the same calls.
it.each([
  ['openbao-2.7', 'KZaHSI'],
  ['vault-2.0', 'VI9wBM'],
] as const)('a seeded %s keeps its released ids after restoreSnapshot', async (flavor, id) => {
  const fake = createFakeCluster({ seed: 7, flavor, timing: { restoreMs: 0 } });
  fake.clock.freeze();
  const { rootToken: token } = fake.initAndUnseal();
  fake.add();
  const nodes = fake.nodes.map(({ url }) => url) as [string, ...string[]];
  const vault = new VaultClient({
    address: nodes[0],
    nodes,
    token,
    transport: fake.transport,
    clock: movingClock(fake),
  });
  await restoreSnapshot(vault, new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer()));
  expect((await vault.auth.token.create()).accessor.slice(-6)).toBe(id);
});
