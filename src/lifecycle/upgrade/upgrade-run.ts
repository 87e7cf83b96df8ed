import { type NodeState, readNode } from '../../cluster/node-state.ts';
import type { NodeWaits } from '../../cluster/poll-nodes.ts';
import { eachNode } from '../../cluster/query-nodes.ts';
import type { UpgradePlan, UpgradeProgress } from './upgrade-plan.ts';

export const where = 'upgradeCluster';

/**
 * The state that the steps of one run share. None of it is stored, because the next run queries the nodes
 * again.
 */
export interface UpgradeRun extends NodeWaits {
  readonly plan: UpgradePlan;
  readonly planOnly: boolean;
  readonly takeOver: boolean;
  /** The addresses of the nodes that are upgraded and unsealed. */
  readonly finished: Set<string>;
  /** The versions that this run has seen on an active node. */
  readonly leaderVersions: Set<string>;
  /** The versions other than the expected one on which a restarted node has been able to unseal. */
  readonly unexpectedVersions: Set<string>;
  readonly unchecked: Set<string>;
  progress(step: UpgradeProgress['step'], id?: string): void;
}

export async function readNodes({ vault, call, leaderVersions }: UpgradeRun): Promise<readonly NodeState[]> {
  const nodes = await Promise.all(eachNode(vault).map(node => readNode(node, call.signal)));
  for (const { active, status } of nodes) if (active && status) leaderVersions.add(status.version);
  return nodes;
}
