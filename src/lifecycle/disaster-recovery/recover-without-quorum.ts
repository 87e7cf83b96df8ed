import { writePeersJson } from './peers-json.ts';
import { names, plan, type RecoveryPlan, storageOf, type TroubledNode } from './recovery-plan.ts';
import { type Situation, unsealStep } from './unseal-steps.ts';

/**
 * Plans for a lost quorum where some nodes still have data. The most up-to-date one becomes a single-node
 * cluster.
 */
export function planFromSurvivors(
  situation: Situation,
  survivors: readonly TroubledNode[],
  why: string,
): RecoveryPlan {
  const { sharesAtHand = true } = situation;
  if (!sharesAtHand) return planFindShares(survivors);
  const [best, ...rest] = [...survivors].sort(byIndex) as [TroubledNode, ...TroubledNode[]];
  const reason =
    `${why}; ` +
    `${best.id} has most of it${best.appliedIndex === undefined ? ', as far as is known' : ` (index ${best.appliedIndex})`}`;
  const wasRemoved = best.state === 'removed';
  const peersJson = writePeersJson([{ id: best.id, address: best.clusterAddress }]);
  return {
    action: 'peers-json',
    on: [best.id],
    reason,
    dataLoss: `writes that ${best.id} had not received when ${wasRemoved ? 'it was removed' : 'the others were lost'}`,
    peersJson,
    steps: [
      `make sure that no node but ${names(survivors)} comes back: one that does, with old data, must be wiped first`,
      `stop ${best.id}`,
      `make a backup copy of ${storageOf(best)}`,
      ...(wasRemoved
        ? [
            `delete ${storageOf(best)}/raft/raft.db, which records that it was removed; the data is in vault.db and stays`,
          ]
        : []),
      `write this to ${storageOf(best)}/raft/peers.json, owned by the server's user: ${peersJson.trim()}`,
      `start ${best.id}; it reads the file, deletes it, and becomes the only voter`,
      `${unsealStep(situation, best.id, 'started')}. Once unsealed, it becomes the leader`,
      `read a secret that you know, then take a snapshot`,
      ...rest.map(
        node =>
          `stop ${node.id}, move ${storageOf(node)} aside, start it with an empty one, and join it to ${best.address} (addNode)`,
      ),
      'join new nodes until there are three voters again, and wait until autopilot reports them as healthy',
    ],
  };
}

export function planWithoutSurvivors({
  nodes,
  snapshot,
  sharesAtHand = true,
  autoUnseal,
}: Situation): RecoveryPlan {
  const remaining = nodes.filter(node => node.state !== 'lost');
  const first = remaining.find(node => node.state === 'uninitialized') ?? remaining[0];
  const on = first === undefined ? [] : [first];
  if (snapshot === undefined) {
    const lost = nodes.some(node => node.state === 'lost');
    if (lost)
      return {
        ...plan('give-up', [], 'no node has its data any more and there is no snapshot', []),
        dataLoss: 'everything',
      };
    return plan('bootstrap', nodes, 'no node was ever initialized', [
      'bootstrap the cluster (bootstrapCluster)',
    ]);
  }
  if (!sharesAtHand) return planFindShares(nodes);
  const removed = remaining.filter(node => node.state === 'removed');
  return {
    ...plan(
      'restore',
      on,
      `no node has its data any more; the snapshot of ${snapshot.takenAt} is the newest`,
      [
        ...removed.map(
          node => `stop ${node.id}, move ${storageOf(node)} aside, which has its earlier data, and start it`,
        ),
        "start every server of the new cluster with an empty data directory, the snapshot's product and seal, and no older version",
        `rebuild the cluster from ${snapshot.place} (rebuildCluster); ` +
          (autoUnseal
            ? 'the servers need the KMS key of the lost cluster'
            : `it needs the key shares of the lost cluster, as they were on ${snapshot.takenAt}, or with auto-unseal that cluster's KMS key`),
        'read a secret that you know',
      ],
    ),
    dataLoss: `everything written after ${snapshot.takenAt} (index ${snapshot.index})`,
  };
}

export function planFindShares(on: readonly TroubledNode[]): RecoveryPlan {
  return plan('find-shares', on, 'the data exists but is sealed, and only the key shares can unseal it', [
    'gather as many key shares as the threshold; "diagnose" tells which of them belong together when there are more',
    'with auto-unseal, the nodes need their KMS key and no shares, so plan again without "sharesAtHand"',
    'do not initialize, wipe or restore anything meanwhile',
  ]);
}

/**
 * Sorts by applied index, highest first and unknown last. Among equals, an unsealed node comes before a
 * sealed one.
 */
function byIndex(a: TroubledNode, b: TroubledNode): number {
  const difference = BigInt(b.appliedIndex ?? -1) - BigInt(a.appliedIndex ?? -1);
  if (difference !== 0n) return difference > 0n ? 1 : -1;
  const order = ['active', 'standby', 'sealed', 'unreachable'];
  return order.indexOf(a.state) - order.indexOf(b.state);
}
