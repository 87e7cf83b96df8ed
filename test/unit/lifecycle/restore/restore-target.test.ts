import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { addNode, removeNode, restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { movingClock } from '../../../support/moving-clock.ts';

it.each([
  ['at once if most nodes are down', 'kill', 10, 20],
  ['after timeoutMs if the nodes could still elect one', 'partition', 100, 110],
] as const)('a restore without a leader fails %s', async (_, fault, minSeconds, maxSeconds) => {
  const { fake, token, connect } = unsealedCluster();
  const vault = connect({ token });
  const snapshot = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
  if (fault === 'kill') for (const id of ['node1', 'node2']) fake.kill(id);
  else fake.partition(['node1'], ['node2'], ['node3']);
  fake.clock.advance('30s');
  const startedMs = vault.clock.monotonicMs();
  expect((await failure(restoreSnapshot(vault, snapshot, { timeoutMs: 100_000 }))).code).toBe(
    'NO_ACTIVE_NODE',
  );
  const seconds = (vault.clock.monotonicMs() - startedMs) / 1000;
  expect(seconds).toBeGreaterThanOrEqual(minSeconds);
  expect(seconds).toBeLessThan(maxSeconds);
});

it("a fake cluster's own snapshot is accepted after every node was replaced", { tags: 'heavy' }, async () => {
  const { fake, shares, token } = unsealedCluster();
  const clientOf = (nodes: readonly { readonly url: string }[]) => {
    const [address = '', ...others] = nodes.map(({ url }) => url);
    return new VaultClient({
      address,
      nodes: others,
      token,
      transport: fake.transport,
      clock: movingClock(fake),
    });
  };
  const running = () => clientOf(fake.nodes.filter(({ alive }) => alive));
  const snapshot = new Uint8Array(await new Response(await running().raft.snapshot()).arrayBuffer());
  for (const id of ['node3', 'node2', 'node1']) {
    const node = fake.add();
    await addNode(running(), { id: node.id, vault: clientOf([node]) }, { shares });
    await removeNode(running(), id, { stepDown: true });
    fake.kill(id);
  }
  const { nodes } = await restoreSnapshot(running(), snapshot, { rejectOtherCluster: true, shares });
  expect(nodes.map(({ state }) => state)).toEqual(['applied', 'applied', 'applied']);
});
