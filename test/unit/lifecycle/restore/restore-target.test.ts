import { expect, it } from 'vitest';
import { restoreSnapshot } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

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
