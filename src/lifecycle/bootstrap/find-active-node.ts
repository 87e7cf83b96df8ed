import { defaultNodeTimeoutMs, longerNodeTimeoutMs } from '../../cluster/ask-nodes.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { askForLeader } from '../../cluster/find-leader.ts';
import { pollUntil } from '../../core/poll.ts';
import type { BootstrapRun } from './bootstrap-run.ts';

/**
 * Waits for the node that leads, by its own word: after an election standbys go on naming the old leader for a moment,
 * and redirect to it. When they name one that is none of the nodes given, `member` serves, which forwards.
 *
 * @param empty - nodes that are not initialized though others are.
 */
export async function findActiveNode(
  run: BootstrapRun,
  member: ClusterNode,
  empty: readonly ClusterNode[],
): Promise<ClusterNode> {
  run.report('active', 'started', member);
  let nodeTimeoutMs = defaultNodeTimeoutMs;
  const active = await pollUntil(
    async signal => {
      const views = await askForLeader(
        run.nodes.map(node => node.vault),
        { signal, nodeTimeoutMs },
      );
      if (views.some(({ problem }) => problem === 'TIMEOUT'))
        nodeTimeoutMs = longerNodeTimeoutMs(nodeTimeoutMs);
      const own = run.nodes.find((_, index) => views[index]?.leader?.is_self === true);
      const { leader_address = '' } = await member.vault.sys.leader({ signal });
      return own ?? (leader_address === '' || isGiven(run, leader_address) ? undefined : member);
    },
    found => found !== undefined,
    { lookMs: 15_000, ...run.waiting(member, 100), missing: () => noLeader(empty) },
  );
  run.report('active', 'done', active);
  return active as ClusterNode;
}

function isGiven(run: BootstrapRun, leaderAddress: string): boolean {
  const address = leaderAddress.replace(/\/+$/, '');
  return run.nodes.some(node => address === addressOf(node) || address === node.apiAddress);
}

/** Members that lost their disks look like servers that are yet to join. */
function noLeader(empty: readonly ClusterNode[]): string {
  const advice =
    empty.length === 0
      ? ''
      : `. ${empty.map(addressOf).join(', ')} ${empty.length === 1 ? 'is' : 'are'} empty: if members lost their disks, too few are left to elect a leader, and planRecovery says how the rest leads again`;
  return `the cluster has no active node; too few of its nodes are up and unsealed${advice}`;
}
