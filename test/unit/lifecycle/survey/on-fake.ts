import type { VaultClient } from '../../../../src/client.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';

/** An unsealed fake cluster, and a client for all its nodes with the root token, on real time. */
export function onFake(size = 3): {
  readonly cluster: FakeCluster;
  readonly vault: VaultClient;
  readonly token: string;
} {
  const { fake: cluster, nodeOf } = emptyCluster({ nodes: 1, seed: 1 });
  // The `nodes` option allows at most 99.
  for (let count = 1; count < size; count++) cluster.add();
  const { rootToken: token } = cluster.initAndUnseal();
  const nodes = cluster.nodes.map(({ url }) => url);
  return { cluster, token, vault: nodeOf('node1', { nodes, token, clock: systemClock }).vault };
}
