import { expect, it } from 'vitest';
import { VaultClient } from '../../src/index.ts';
import { removeNode } from '../../src/lifecycle/index.ts';
import { createFakeCluster } from '../../src/testing/index.ts';
import { movingClock } from '../support/moving-clock.ts';

// What 0.5.0 gave for the same calls.
it.each([
  ['openbao-2.7', 'node1', 'RJdh8S'],
  ['openbao-2.7', 'node2', 'RJdh8S'],
  ['vault-2.0', 'node1', 'mk5w86'],
] as const)('a seeded %s keeps its released ids after removeNode through %s', async (flavor, via, id) => {
  const fake = createFakeCluster({ seed: 7, flavor });
  fake.clock.freeze();
  const { rootToken: token } = fake.initAndUnseal();
  const options = { token, transport: fake.transport, clock: movingClock(fake) };
  await removeNode(new VaultClient({ ...options, address: fake.node(via).url }), 'node3');
  const vault = new VaultClient({ ...options, address: fake.node('node1').url });
  await new Response(await vault.raft.snapshot()).arrayBuffer();
  expect((await vault.auth.token.create()).accessor.slice(-6)).toBe(id);
});
