import { onActiveNode } from '../../cluster/active-node.ts';
import { VaultError } from '../../core/errors.ts';
import type { MemberState } from './identify-members.ts';
import { describeNode, type NodeState, pollNodes, readNodes } from './node-states.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';

/**
 * Waits until each of these members has applied a new raft entry, and returns the address of the leader.
 *
 * Autopilot reports a stopped node as healthy for ten seconds, and in an idle cluster even a partitioned node
 * has the leader's index. So this function causes a write, by creating a wrapping token that expires after a
 * second.
 */
export async function verifyReplication(run: UpgradeRun, members: readonly MemberState[]): Promise<string> {
  const { signal } = run.call;
  const { servers, goal } = await onActiveNode(run.vault, run.call, async leader => {
    await leader.sys.wrapping.wrap({ probe: where }, { ttl: '1s', signal });
    const { raft_committed_index = 0 } = await leader.sys.leader({ signal });
    return { ...(await leader.raft.configuration({ signal })), goal: BigInt(raft_committed_index) };
  });
  const isUnchanged = ({ id, voter }: MemberState): boolean =>
    servers.some(server => server.node_id === id && (server.voter || !voter));
  if (servers.length !== run.vault.nodes.length || !members.every(isUnchanged))
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: the members or their votes changed during the run; check the raft configuration`,
    );

  const isBehind = ({ address, appliedIndex = -1n }: NodeState): boolean =>
    appliedIndex < goal && members.some(member => member.address === address);
  const confirmedLeader = (nodes: readonly NodeState[]): string | undefined => {
    const [active, second] = nodes.filter(node => node.active);
    return second !== undefined || nodes.some(isBehind) ? undefined : active?.address;
  };
  const nodes = await pollNodes(
    run,
    () => readNodes(run),
    seen => confirmedLeader(seen) !== undefined,
  );
  const leader = confirmedLeader(nodes);
  if (leader !== undefined) return leader;
  throw new VaultError(
    'NOT_CONVERGED',
    `${where}: every node must reach raft index ${goal} under one leader, but ${nodes.map(describeNode).join(', ')}. Check their logs and cluster ports`,
  );
}
