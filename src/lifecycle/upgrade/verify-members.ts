import { onActiveNode } from '../../cluster/active-node.ts';
import { verifyReplication, writeProbe } from '../../cluster/verify-replication.ts';
import { VaultError } from '../../core/errors.ts';
import type { MemberState } from './identify-members.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/** Verifies that these members are unchanged and apply new raft entries. Returns the address of the leader. */
export async function verifyMembers(run: UpgradeRun, members: readonly MemberState[]): Promise<string> {
  const { vault, call } = run;
  const { servers, index } = await onActiveNode(vault, call, async leader => ({
    index: await writeProbe(leader, call),
    servers: (await leader.raft.configuration({ signal: call.signal })).servers,
  }));
  const isUnchanged = ({ id, voter }: MemberState): boolean =>
    servers.some(server => server.node_id === id && (server.voter || !voter));
  if (servers.length !== vault.nodes.length || !members.every(isUnchanged))
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: the members or their votes changed during the run; check the raft configuration`,
    );
  return await verifyReplication(index, {
    ...call,
    clock: vault.clock,
    addresses: members.map(({ address }) => address),
    readNodes: () => readNodes(run),
  });
}
