import { activeNode, onActiveNode } from '../../cluster/active-node.ts';
import { leaderAddressSteps } from '../../cluster/leader-address.ts';
import { type MemberState, matchNodes } from '../../cluster/match-members.ts';
import type { NodeState } from '../../cluster/node-state.ts';
import { graceMs, pollNodes } from '../../cluster/poll-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/**
 * Determines the `node_id` of each node, which nodes do not report themselves. Throws unless the client's
 * nodes are exactly the raft members.
 *
 * They are sorted by the code units of their IDs, so that two runs choose the same node, whatever the order of their
 * addresses and their locale.
 */
export async function identifyMembers(
  run: UpgradeRun,
  nodes: readonly NodeState[],
): Promise<{ readonly members: readonly MemberState[]; readonly addressSteps: readonly string[] }> {
  const { signal } = run.call;
  await expectLeaderAmong(run, nodes);
  // An election must not use up the time in which the standbys report to its winner.
  if (!nodes.some(({ active }) => active)) await activeNode(run.vault, run.call);
  const { servers, members, own } = await pollNodes(
    run,
    () =>
      onActiveNode(run.vault, run.call, async leader => {
        const { servers } = await leader.raft.configuration({ signal });
        const haNodes = await leader.sys.haStatus({ signal });
        const own = haNodes.find(node => node.active_node)?.cluster_address;
        return { servers, own, members: matchNodes(nodes, servers, haNodes, run.plan.addresses ?? {}) };
      }),
    seen => seen.servers.length !== nodes.length || seen.members.length === nodes.length,
    graceMs,
  );
  if (servers.length === nodes.length && members.length === nodes.length)
    return {
      members: members.sort((one, other) => (one.id < other.id ? -1 : 1)),
      addressSteps: leaderAddressSteps(servers, own),
    };
  throw mismatch(run, `the members ${servers.map(server => server.node_id).join(', ')} do not match`);
}

/**
 * Throws if the client knows only standbys, since it would wait for a leader in vain. During an election,
 * standbys name no leader, or name the old one only briefly.
 */
async function expectLeaderAmong(run: UpgradeRun, nodes: readonly NodeState[]): Promise<void> {
  const lacksLeader = (seen: readonly NodeState[]): boolean =>
    seen.every(node => !node.active && node.leaderAddress !== undefined);
  if (!lacksLeader(nodes)) return;
  const later = await pollNodes(
    run,
    () => readNodes(run),
    seen => !lacksLeader(seen),
    graceMs,
  );
  if (lacksLeader(later)) throw mismatch(run, `the leader ${later[0]?.leaderAddress} is not among`);
}

function mismatch(run: UpgradeRun, problem: string): VaultError {
  return new VaultError(
    'CLUSTER_MISMATCH',
    `${where}: ${problem} the client's nodes ${run.vault.nodes.join(', ')}. Give it one address for each member, and no load balancer. If the cluster knows its nodes by other names, pass "addresses"`,
  );
}
