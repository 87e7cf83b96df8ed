import { onActiveNode } from '../../cluster/active-node.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { MemberState } from '../../cluster/match-members.ts';
import { mainFailure } from '../../cluster/node-failure.ts';
import { describeNode } from '../../cluster/node-state.ts';
import { graceMs, pollNodes } from '../../cluster/poll-nodes.ts';
import { checkSpareIfAllowed } from '../../cluster/spare-node.ts';
import { transferLeadership } from '../../cluster/transfer-leadership.ts';
import { compareVersions } from '../../core/compare-versions.ts';
import { VaultError } from '../../core/errors.ts';
import { isBlocked, mayBeFromMock } from '../../http/errors/intermediary.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { CheckedNodes, PreparedUpgrade } from './preflight-types.ts';
import { restartMember, unsealMember } from './restart-member.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/** Returns whether healthy standbys are known to finish their setup behind this cluster's leader. */
export function standbysRunSetup({ product, oldest }: CheckedNodes): boolean {
  return product === 'openbao' && compareVersions(oldest.version, '2.6.0') >= 0;
}

/**
 * Lets a restarted node take over while the leader still runs with the old configuration.
 *
 * An upgrade must not do that. A new version changes the data even in a setup that fails, and the old leader would then
 * lead on that data, or fail to.
 */
export async function stepDownBeforeRestart(
  run: UpgradeRun,
  leader: MemberState,
  prepared: PreparedUpgrade,
): Promise<void> {
  if (run.plan.to !== undefined || prepared.downtime) return;
  const others = prepared.members.filter(member => member !== leader);
  const nodeOf = ({ id, address }: MemberState): ClusterNode => ({ id, vault: run.vault.withNode(address) });
  const endLoop = async (): Promise<void> => {
    const voter = others.find(({ voter }) => voter) as MemberState;
    await restartMember(run, voter);
    await pollNodes(
      run,
      () => readNodes(run),
      nodes => nodes.some(node => node.active),
      graceMs,
    );
    await unsealMember(run, voter, prepared);
  };
  try {
    await transferLeadership(nodeOf(leader), others.map(nodeOf), run.call, addedCheck({ endLoop }, where));
  } catch (error) {
    if (!isBlocked(error) && !mayBeFromMock(error)) throw error;
    run.unchecked.add(
      `whether a restarted node could take over before ${leader.id} stopped. That needs "update" and "sudo" on sys/step-down`,
    );
    return;
  }
  // A node may have crashed in its attempt to take over.
  const wait = { ...run.call, clock: run.vault.clock, readNodes: () => readNodes(run) };
  const { value: spare } = await onActiveNode(run.vault, run.call, active =>
    checkSpareIfAllowed(active, wait),
  );
  if (spare?.done === false)
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: every node must reach raft index ${spare.index} after the step-down, but ${spare.behind.map(describeNode).join(', ')}`,
      { cause: mainFailure(spare.behind) },
    );
}
