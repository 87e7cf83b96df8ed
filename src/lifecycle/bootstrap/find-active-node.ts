import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { searchLeader } from '../../cluster/leader-search.ts';
import { isOnHost } from '../../cluster/match-hosts.ts';
import { describeNoLeader, type LeaderView } from '../../cluster/no-leader.ts';
import type { Leader } from '../../sys/routes.ts';
import type { BootstrapRun } from './bootstrap-run.ts';

/**
 * Waits for a node that reports itself as active. Standbys cannot be trusted for this: right after an
 * election they still name the old leader, and redirect to it. If the leader is not among the given nodes,
 * this returns `member`, which forwards requests.
 *
 * @param empty - The nodes that are not initialized although others are.
 */
export async function findActiveNode(
  run: BootstrapRun,
  member: ClusterNode,
  empty: readonly ClusterNode[],
): Promise<ClusterNode> {
  run.report('active', 'started', member);
  const nodes = run.nodes.map(node => node.vault);
  const search = {
    ...run.pollOptions(member, 200),
    pollTimeoutMs: 15_000,
    nodes: () => nodes,
    missing: (views: readonly LeaderView[]) => describeNoLeader(views, [noLeader(empty)]),
  };
  const active = await searchLeader(search, ({ leader, views }) => {
    if (leader !== undefined) return run.nodes.find(node => addressOf(node) === leader);
    const view = views[run.nodes.indexOf(member)]?.leader;
    return !view?.leader_address || namesGivenNode(run, view) ? undefined : member;
  });
  run.report('active', 'done', active);
  return active;
}

/** On Kubernetes the leader's `api_addr` is a pod IP, which the caller does not know, but its `cluster_addr` names the pod. */
function namesGivenNode(
  run: BootstrapRun,
  { leader_address = '', leader_cluster_address = '' }: Leader,
): boolean {
  const address = leader_address.replace(/\/+$/, '');
  return run.nodes.some(
    node =>
      address === addressOf(node) || address === node.apiAddress || isOnHost(leader_cluster_address, node.id),
  );
}

/**
 * Describes a missing leader. It mentions empty nodes, because members that lost their disks look like
 * servers that have yet to join.
 */
function noLeader(empty: readonly ClusterNode[]): string {
  const advice =
    empty.length === 0
      ? ''
      : `. ${empty.map(addressOf).join(', ')} ${empty.length === 1 ? 'is' : 'are'} empty: if members lost their disks, too few are left to elect a leader, and planRecovery says how to recover`;
  return `too few nodes are up and unsealed, or none can become active, and their logs say why${advice}`;
}
