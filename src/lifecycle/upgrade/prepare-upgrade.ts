import type { MemberState } from '../../cluster/match-members.ts';
import type { NodeState } from '../../cluster/node-state.ts';
import { graceMs, isUnsealed } from '../../cluster/poll-nodes.ts';
import { describeUnfit, findUnfitStandbys } from '../../cluster/unfit-standbys.ts';
import { hasTag } from '../../core/error-tag.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { warn } from '../../core/warn.ts';
import { SharesRejectedError } from '../../seal/errors.ts';
import { rehearseShares } from '../../seal/shares/rehearse-shares.ts';
import { unsealNode } from '../../seal/unseal-node.ts';
import type { BackupManifest } from '../backups/backup-manifest.ts';
import { quorumOf } from '../members/quorum.ts';
import { QuorumAtRiskError } from '../members/quorum-at-risk-error.ts';
import { checkAdmin } from './check-admin.ts';
import { checkEnterprise, noteKeptBuild } from './check-enterprise.ts';
import { checkLockouts } from './check-lockouts.ts';
import { awaitsUnseal, checkNodes, isSealKnown, isUpgraded, nodesDownError } from './check-nodes.ts';
import { checkSeal } from './check-seal.ts';
import { identifyMembers } from './identify-members.ts';
import { oldSealSteps } from './next-steps.ts';
import type { CheckedNodes, PreparedUpgrade } from './preflight-types.ts';
import { isPluginMissing, type Mount, readMounts } from './read-mounts.ts';
import { findLeadership } from './rollback.ts';
import { checkStore, findRollbackBackup, takeRollbackBackup } from './rollback-backup.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';
import { verifyMembers } from './verify-members.ts';
import { changesEdition } from './versions.ts';

/**
 * Runs every step that precedes the first restart. Key holders are prompted for their shares only after the
 * other checks have passed.
 */
export async function prepareUpgrade(run: UpgradeRun): Promise<PreparedUpgrade> {
  run.progress('check');
  let checked = await checkCluster(run);
  // The nodes were read during an election, which has ended since.
  if (!isSealKnown(checked.nodes)) checked = await checkCluster(run);
  const { nodes, changes, members, addressSteps } = checked;
  if (!isSealKnown(nodes))
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: the nodes have different seals, and no leader showed which is the cluster's. No node was restarted. Run this again once the cluster keeps a leader`,
    );
  const pending = members.filter(({ address }) => !run.finished.has(address));
  const downtime = checkDowntime(run, members, pending);
  if (pending.length > 0) await checkEnterprise(run, checked);
  else noteKeptBuild(run, checked);
  const mounts = await readMounts(run, checked.hasNamespaces);
  checkMounts(run, mounts, checked);
  const adminEntityId = await checkAdmin(
    run,
    changes.some(change => change.rootNeedsToken),
  );
  const lockouts = await checkLockouts(run, checked, mounts, adminEntityId);
  if (lockouts.length > 0 && !run.planOnly && !run.plan.allowAccessChanges)
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: this run has restarted no node. First ${lockouts.join('. Also ')}. To accept that instead, set "allowAccessChanges"`,
    );
  // The report of a real run comes too late to stop it.
  const risks = [...addressSteps, ...oldSealSteps(checked, members)];
  for (const text of run.planOnly ? [] : risks) warn(`${where}: ${text}`, 'SERVER');
  const leader = await verifyMembers(run, members.filter(isUnsealed));
  if (needsSealCheck(run, checked, pending)) await checkSeal(run, leader, pending);
  const wrongShares = pending.length > 0 ? await verifyShares(run) : [];
  const backup = await ensureBackup(run, checked, leader, pending);
  return {
    ...checked,
    pending,
    leader,
    mounts,
    lockouts,
    downtime,
    wrongShares,
    backup,
  };
}

/** Checks the nodes, and then waits for a leader to match them with its members. */
async function checkCluster(
  run: UpgradeRun,
): Promise<CheckedNodes & Pick<PreparedUpgrade, 'unfit' | 'members' | 'addressSteps'>> {
  const checked = await checkNodes(run);
  const { nodes } = checked;
  const unfit = await checkStandbys(run, nodes);
  run.finished.clear();
  // An earlier run may have stopped at a node that has the new version, but cannot become active.
  for (const node of nodes)
    if (isUpgraded(run, node) && isUnsealed(node) && !unfit.has(node.address)) run.finished.add(node.address);
  if (run.finished.size < nodes.length && !checked.oldest.recovery_seal && run.plan.shares === undefined)
    throw new InvalidInputError(
      'shares',
      'are required: a node with a Shamir seal is sealed after its restart',
    );
  await regainQuorum(run, nodes);
  return { ...checked, unfit, ...(await identifyMembers(run, nodes)) };
}

/** Returns the standbys whose setup has not finished, which the run restarts first. Throws for one that fails requests. */
async function checkStandbys(
  run: UpgradeRun,
  nodes: readonly NodeState[],
): Promise<PreparedUpgrade['unfit']> {
  if (nodes.length < 2) return new Map();
  const addresses = nodes.filter(isUnsealed).map(({ address }) => address);
  const { unfit } = await findUnfitStandbys(run, addresses, graceMs);
  for (const [address, cause] of unfit)
    if (cause.code !== 'NOT_CONVERGED')
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: ${describeUnfit(address, cause)}. No node was restarted`,
        { cause },
      );
  return unfit;
}

/** A rehearsal of the shares and a new backup use the KMS themselves. */
function needsSealCheck(
  run: UpgradeRun,
  { nodes, oldest }: CheckedNodes,
  pending: readonly MemberState[],
): boolean {
  const { shares, backup } = run.plan;
  const takesBackup = backup !== undefined && !nodes.some(node => isUpgraded(run, node));
  return oldest.recovery_seal && shares === undefined && !takesBackup && pending.length > 0;
}

/** A cluster of one or two nodes has no leader until the node that an earlier run restarted is unsealed. */
async function regainQuorum(run: UpgradeRun, nodes: readonly NodeState[]): Promise<void> {
  const outOfService = nodes.find(node => !isUnsealed(node));
  if (outOfService === undefined || nodes.length > 2) return;
  if (run.planOnly || !awaitsUnseal(run, outOfService)) throw nodesDownError(run, nodes);
  if (run.plan.to !== undefined) await checkMayLead(run, outOfService, run.plan.to);
  const { signal, timeoutMs } = run.call;
  await unsealNode(run.vault.withNode(outOfService.address), run.plan.shares ?? [], { signal, timeoutMs });
}

/**
 * Checks that it is safe to unseal this node, because the new version changes the data irreversibly once it
 * leads. Only the backup shows which edition the node ran before.
 */
async function checkMayLead(run: UpgradeRun, { address, status }: NodeState, to: string): Promise<void> {
  const backup = await findRollbackBackup(run, undefined).catch((error: unknown) => {
    if (!(error instanceof InvalidInputError && error.where === 'clusterId')) throw error;
    throw new InvalidInputError(
      'backup',
      `has backups of several clusters, so ${address} stays sealed. Check that one is its own, unseal it, and run this again`,
    );
  });
  if (backup === undefined)
    throw new InvalidInputError(
      'backup',
      `has no backup from before ${to}, so ${address} stays sealed. Start its old version, unseal it, and run this again`,
    );
  if (changesEdition(backup.version, status?.version ?? '', to))
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: ${address} runs ${status?.version}, another edition than ${backup.version}, and stays sealed. Install the edition that it had`,
    );
}

/** Returns whether the cluster is unavailable while one of the pending members restarts. */
function checkDowntime(
  run: UpgradeRun,
  members: readonly MemberState[],
  pending: readonly MemberState[],
): boolean {
  const stopped = pending.find(({ voter }) => voter);
  const without = (removed?: MemberState) =>
    quorumOf(members.map(member => ({ ...member, leader: member.active, healthy: member !== removed })));
  const after = without(stopped);
  if (stopped === undefined || after.failuresTolerated >= 0) return false;
  if (run.planOnly || run.plan.allowDowntime === true) return true;
  const refusals = ['a cluster of fewer than three voters has an outage during each restart'];
  throw new QuorumAtRiskError(
    {
      change: { kind: 'remove', id: stopped.id },
      before: without(),
      after,
      refusals,
      leader: stopped.active,
    },
    'No node was restarted. Add voters, or set "allowDowntime" to accept that',
    where,
  );
}

function checkMounts(
  { plan: { to }, unchecked }: UpgradeRun,
  mounts: readonly Mount[],
  { changes }: CheckedNodes,
): void {
  if (to === undefined) return;
  const removed = mounts.filter(
    mount =>
      !mount.running_sha256 &&
      !isPluginMissing(mount) &&
      changes.some(({ removed }) => removed[mount.kind]?.includes(mount.type)),
  );
  if (removed.length > 0) {
    throw new VaultError(
      'UNSUPPORTED_BY_SERVER',
      `${where}: ${to} has no built-in plugin for ${removed.map(({ path, type }) => `${path} (${type})`).join(', ')}. A write to such a mount can crash every upgraded standby. No node was restarted. Move it to an external plugin, or disable it, which deletes its data`,
    );
  }
  const reserved = changes.flatMap(({ addsMount }) => addsMount ?? []);
  const inTheWay = mounts.filter(
    ({ path, type }) => type !== 'agent_registry' && reserved.some(one => path.startsWith(one)),
  );
  if (inTheWay.length > 0) {
    throw new VaultError(
      'UNSUPPORTED_BY_SERVER',
      `${where}: ${to} creates its own mount at ${reserved.join(', ')}, and never becomes active while ${inTheWay.map(({ path }) => path).join(', ')} is in use. Nor does the old version afterwards. No node was restarted. Move that mount first, with sys/remount`,
    );
  }
  for (const { path, running_sha256, deprecation_status = 'supported' } of mounts) {
    if (running_sha256) unchecked.add(`whether the external plugin of ${path} runs on ${to}`);
    else if (deprecation_status !== 'supported')
      unchecked.add(`whether ${to} still runs ${path}: the server calls its plugin "${deprecation_status}"`);
  }
}

/** Rehearses the key shares, and returns the holders whose share is wrong. */
async function verifyShares(run: UpgradeRun): Promise<readonly string[]> {
  const { vault, plan, call, planOnly, takeOver } = run;
  if (plan.shares === undefined) return [];
  // The backup follows the prompts, so that it is recent. A resumed run may only have to read one.
  if (!Array.isArray(plan.shares) && run.finished.size === 0) await checkStore(run);
  run.progress('shares');
  try {
    const { signal, timeoutMs, onFailure } = call;
    const options = { signal, timeoutMs, onFailure, takeOver: takeOver && !planOnly };
    const { proven, wrong } = await rehearseShares(vault, plan.shares, options);
    if (proven.length > 0) return wrong;
  } catch (error) {
    if (!takeOver || !hasTag(error, 'other-rekey')) throw error;
    run.unchecked.add(
      'whether the key shares are valid: a rekey is in progress. Without "planOnly", "takeOver" cancels it, so let its holders finish first',
    );
    return [];
  }
  throw new SharesRejectedError(
    vault.nodes[0] as string,
    `${where}: the shares are of another cluster, or older than the last rekey. No node was restarted. Pass the current ones`,
  );
}

/**
 * Takes or finds the backup for a rollback. Once the new version has led, a new backup cannot serve that
 * purpose.
 */
async function ensureBackup(
  run: UpgradeRun,
  { nodes, oldest }: CheckedNodes,
  leader: string,
  pending: readonly MemberState[],
): Promise<BackupManifest | undefined> {
  if (run.plan.backup === undefined) return undefined;
  run.progress('backup');
  const { to: newer } = run.plan;
  // A node of the old version can lead again after an upgraded one.
  const { hasLed } =
    newer !== undefined && nodes.some(node => isUpgraded(run, node))
      ? await findLeadership(run, { newer, old: oldest.version })
      : { hasLed: 'no' };
  if (hasLed === 'no') return await takeRollbackBackup(run);
  const clusterId = nodes.find(({ address }) => address === leader)?.status?.cluster_id;
  const earlier = await findRollbackBackup(run, clusterId);
  if (earlier !== undefined) return earlier;
  if (hasLed === 'unknown') return await takeRollbackBackup(run);
  // A backup is still taken before any node stops. It gets a different name, so that the next run does not
  // mistake it for the rollback backup.
  const present =
    pending.length > 0
      ? await takeRollbackBackup({ ...run, plan: { ...run.plan, to: undefined } })
      : undefined;
  const instead = present === undefined ? '' : `. ${present.snapshot} has the data of ${present.version}`;
  run.unchecked.add(
    `whether a rollback is possible: ${newer} has led already, and the store has no good backup of an earlier run${instead}`,
  );
  return undefined;
}
