import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import type { RaftConfiguration } from '../../raft/routes.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import type { BootstrapChange, Conflict, Subject } from './changes/change.ts';

/** One node as the leader and the node itself describe it in the end. */
export interface BootstrappedNode {
  readonly id: string;
  readonly address: string;
  readonly state: 'active' | 'standby';
  /** False on a storage other than raft. */
  readonly voter: boolean;
  readonly version: string;
}

export interface BootstrapReport {
  readonly clusterId: string | undefined;
  readonly clusterName: string | undefined;
  /** With `planOnly`, only those that are unsealed. */
  readonly nodes: readonly BootstrappedNode[];
  /** False when the cluster was initialized before, and with `planOnly`. */
  readonly initialized: boolean;
  /** True when the root token was revoked, now or by an earlier run, and was seen to be dead. */
  readonly rootTokenRevoked: boolean;
  /** What was created or changed. With `planOnly`, what a run would create or change. */
  readonly changes?: readonly BootstrapChange[];
  /** What differs from the plan, and a run cannot change. */
  readonly conflicts?: readonly Conflict[];
  /** With `planOnly`: what the cluster has and the plan does not. A run never deletes it. */
  readonly unplanned?: readonly Subject[];
  /** What is left for you to do, each as a sentence. Empty when nothing is. */
  readonly nextSteps: readonly string[];
}

export async function describeCluster(
  run: BootstrapRun,
  nodes: readonly ClusterNode[],
  active: ClusterNode,
  configuration: RaftConfiguration | undefined,
): Promise<Pick<BootstrapReport, 'clusterId' | 'clusterName' | 'nodes'>> {
  const statuses = await Promise.all(nodes.map(node => node.vault.sys.sealStatus(run.call)));
  const open = statuses.find(status => status.cluster_id !== undefined);
  return {
    clusterId: open?.cluster_id,
    clusterName: open?.cluster_name,
    nodes: nodes
      .map((node, index): BootstrappedNode => {
        const server = configuration?.servers.find(member => member.node_id === node.id);
        return {
          id: node.id,
          address: addressOf(node),
          state: (server?.leader ?? node === active) ? 'active' : 'standby',
          voter: server?.voter === true,
          version: statuses[index]?.version ?? '',
        };
      })
      .filter((_, index) => !(run.ledger.planOnly && statuses[index]?.sealed)),
  };
}
