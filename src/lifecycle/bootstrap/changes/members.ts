import type { VaultClient } from '../../../client.ts';
import { addressOf, type ClusterNode } from '../../../cluster/cluster-node.ts';
import type { RaftConfiguration, RaftServer } from '../../../raft/routes.ts';
import type { SealStatus } from '../../../sys/routes.ts';
import { previewVersion } from '../../members/check-version.ts';
import { unlistedNodeAdvice } from '../../members/member-id.ts';
import type { BootstrapRun } from '../bootstrap-run.ts';
import { compareFields, flag } from './compare-fields.ts';

/**
 * Records which nodes must join, be unsealed or become voters. Returns the raft configuration before those
 * changes.
 */
export async function compareMembers(
  run: BootstrapRun,
  vault: VaultClient,
): Promise<RaftConfiguration | undefined> {
  const { ledger } = run;
  const configuration =
    run.hasRaft && !ledger.isNewCluster
      ? await run.retryDuringElection('members', call => vault.raft.configuration(call))
      : undefined;
  for (const [index, node] of run.nodes.entries()) {
    const status = run.statuses[index] as SealStatus;
    const subject = { kind: 'member', name: node.id };
    const server = run.memberOf(node, configuration);
    // Only a dry run checks this. A real run waits instead, because the node may still be joining.
    const blocker =
      ledger.planOnly && !ledger.isNewCluster && (await findBlocker(run, vault, node, status, server));
    const version =
      ledger.planOnly && configuration ? await previewVersion(node, vault, run.call.signal) : undefined;
    const refusal = server === undefined || !status.initialized ? version?.refusal : undefined;
    if (refusal === undefined) ledger.notes.push(...(version?.nextSteps ?? []));
    if (blocker) ledger.addFatalConflict(subject, {}, `${addressOf(node)} ${blocker}`);
    else if (refusal !== undefined) ledger.addFatalConflict(subject, {}, refusal);
    else if (!status.initialized || (run.hasRaft && server === undefined)) {
      ledger.record({ action: 'create', ...subject, fields: { address: { to: addressOf(node) } } });
    } else {
      const found = { sealed: status.sealed, voter: server?.voter ?? true };
      const fields = compareFields({ sealed: flag, voter: flag }, { sealed: false, voter: true }, found);
      ledger.record({ action: 'update', ...subject, fields });
    }
  }
  return configuration;
}

/** Returns why a run would wait for this node in vain. */
async function findBlocker(
  run: BootstrapRun,
  vault: VaultClient,
  { id }: ClusterNode,
  status: SealStatus,
  member: RaftServer | undefined,
): Promise<string | undefined> {
  if (!run.hasRaft)
    return status.initialized
      ? undefined
      : 'does not find the cluster. Give it the storage of the other nodes';
  if (status.removed_from_cluster)
    return `is not the member ${id}: it reports that it was removed. Wipe its data directory and restart it`;
  if (member === undefined)
    return status.sealed ? undefined : `is not the member ${id}. ${unlistedNodeAdvice}`;
  if (!member.voter && (await vault.raft.autopilot.state(run.call))?.non_voters?.includes(member.node_id))
    return 'is a permanent non-voter. Promote it, or take it out of the nodes';
  return undefined;
}
