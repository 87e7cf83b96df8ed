import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import type { MemberState } from '../../cluster/match-members.ts';
import { expectSpare } from '../../cluster/spare-node.ts';
import { VaultError } from '../../core/errors.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/** Verifies that these members are unchanged and apply new raft entries. Returns the address of the leader. */
export async function verifyMembers(run: UpgradeRun, members: readonly MemberState[]): Promise<string> {
  const { vault, call } = run;
  return await onActiveNode(vault, call, leader => {
    let unchanged: Promise<void> | undefined;
    return expectSpare(leader, {
      ...call,
      clock: vault.clock,
      addresses: members.map(({ address }) => address),
      async readNodes() {
        // The write has committed any earlier change of members. A removed one would never catch up.
        unchanged ??= expectUnchanged(run, leader, members);
        await unchanged;
        return await readNodes(run);
      },
    });
  });
}

async function expectUnchanged(
  { vault, call }: UpgradeRun,
  leader: VaultClient,
  members: readonly MemberState[],
): Promise<void> {
  const { servers } = await leader.raft.configuration({ signal: call.signal });
  const isUnchanged = ({ id, voter }: MemberState): boolean =>
    servers.some(server => server.node_id === id && (server.voter || !voter));
  if (servers.length !== vault.nodes.length || !members.every(isUnchanged))
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: the members or their votes changed during the run; check the raft configuration`,
    );
}
