import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { longWait } from '../../cluster/long-wait.ts';
import type { MemberState } from '../../cluster/match-members.ts';
import { describeNode } from '../../cluster/node-state.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { expectSpare } from '../../cluster/spare-node.ts';
import { VaultError } from '../../core/errors.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { describeZoneStandby } from '../members/redundancy-zones.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/** Verifies that these members are unchanged and apply new raft entries. Returns the address of the leader. */
export async function verifyMembers(run: UpgradeRun, members: readonly MemberState[]): Promise<string> {
  const { vault, call } = run;
  return await onActiveNode(vault, call, leader => {
    let unchanged: Promise<void> | undefined;
    const report = longWait(vault.clock, call.onFailure);
    return expectSpare(leader, {
      ...call,
      clock: vault.clock,
      addresses: members.map(({ address }) => address),
      async readNodes() {
        // The write has committed any earlier change of members. A removed one would never catch up.
        unchanged ??= expectUnchanged(run, leader, members);
        await unchanged;
        const nodes = await readNodes(run);
        report(() => nodes.map(describeNode).join(', '));
        return nodes;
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
  const changed = members.filter(member => !isUnchanged(member));
  if (servers.length === vault.nodes.length && changed.length === 0) return;
  const state = await optionalRequest(
    leader,
    (node, options) => node.raft.autopilot.state(addedCheck(options)),
    call.signal,
  );
  const zones = changed
    .filter(({ id }) => servers.some(server => server.node_id === id))
    .flatMap(({ id }) => describeZoneStandby(state, id) ?? []);
  throw new VaultError(
    'CLUSTER_MISMATCH',
    `${where}: the members or their votes changed during the run; ${zones.join('; ') || 'check the raft configuration'}`,
  );
}
