import type { VaultClient } from '../../../../src/client.ts';
import { type Clock, systemClock } from '../../../../src/core/clock.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';

/** Returns a clock whose timers fire at once, so that a survey does not pause before its token lookups. */
export function withoutPauses(clock: Clock = systemClock): Clock {
  return { ...clock, schedule: (_, callback) => systemClock.schedule(0, callback) };
}

/** An unsealed fake cluster, and a client for all its nodes with the root token, on real time. */
export function onFake(
  size = 3,
  clock: Clock = systemClock,
): {
  readonly cluster: FakeCluster;
  readonly vault: VaultClient;
  readonly token: string;
} {
  const { fake: cluster, nodeOf } = emptyCluster({ nodes: 1, seed: 1 });
  // The `nodes` option allows at most 99.
  for (let count = 1; count < size; count++) cluster.add();
  const { rootToken: token } = cluster.initAndUnseal();
  const nodes = cluster.nodes.map(({ url }) => url);
  return { cluster, token, vault: nodeOf('node1', { nodes, token, clock }).vault };
}
