import { expectOneCluster } from '../../cluster/expect-one-cluster.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { isNodeUnavailable, mainFailure } from '../../cluster/node-failure.ts';
import { describeNode, type NodeState } from '../../cluster/node-state.ts';
import { graceMs, isUnsealed, needsShares, pollNodes } from '../../cluster/poll-nodes.ts';
import { isSameSeal, sealTypeOf } from '../../cluster/seal-type.ts';
import { describeOldSeal } from '../../cluster/unfinished-migration.ts';
import { changesBetween, unknownBetween, type VersionChange } from '../../cluster/version-changes.ts';
import { compareVersions } from '../../core/compare-versions.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import { sealFromError } from '../../seal/node-seal.ts';
import { confirmSeal } from '../../seal/pending-migration.ts';
import type { SealStatus } from '../../sys/routes.ts';
import type { CheckedNodes } from './preflight-types.ts';
import { rollbackAdvice } from './rollback.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';
import { isDowngrade, isEnterprise, matchesVersion } from './versions.ts';

/** Runs the checks that need neither a token nor a leader. */
export async function checkNodes(run: UpgradeRun): Promise<CheckedNodes> {
  const { vault, plan, call } = run;
  const nodes = await pollNodes(
    run,
    () => readNodes(run),
    seen => seen.every(node => isUnsealed(node) || needsShares(node)) && isSealKnown(seen),
    graceMs,
  );
  const statuses = nodes.flatMap(({ status }) => status ?? []);
  const [oldest] = statuses.sort((one, other) => compareVersions(one.version, other.version));
  if (oldest === undefined) throw nodesDownError(run, nodes);
  await expectOneCluster(vault, where, call);
  await checkVersions(run, statuses);
  const leader = nodes.find(({ active }) => active)?.status;
  const oldSeals = new Map<string, string>();
  for (const { address, status, error } of nodes) {
    const seal = status ?? (await confirmSeal(vault.withNode(address), sealFromError(error), call.signal));
    const oldSeal = describeOldSeal(address, seal, leader);
    if (oldSeal !== undefined) oldSeals.set(address, oldSeal);
  }
  if (!canContinue(run, nodes, oldSeals)) throw nodesDownError(run, nodes);

  const { address } = nodes.find(({ status }) => status === oldest) as NodeState;
  const health = await vault.withNode(address).sys.health({ signal: call.signal });
  const product = productOf(health);
  const changes = changesBetween(product, oldest.version, plan.to ?? oldest.version);
  for (const gap of plan.to === undefined ? [] : unknownBetween(product, oldest.version, plan.to))
    run.unchecked.add(gap);
  for (const status of statuses) checkSealAndStorage(run, status, changes);
  expectRaftStorage(nodes, where, 'Back that storage up with its own tools, and restart the nodes yourself');
  const hasNamespaces =
    product === 'openbao' ? compareVersions(oldest.version, '2.3.0') >= 0 : health.enterprise === true;
  const { type, recovery_seal } = (oldSeals.has(address) && leader) || oldest;
  return {
    nodes,
    product,
    hasNamespaces,
    oldest: { ...oldest, type, recovery_seal },
    oldSeals,
    health,
    changes,
  };
}

/** If the nodes differ, only the leader shows which seal the cluster has. */
export function isSealKnown(nodes: readonly NodeState[]): boolean {
  const statuses = nodes.flatMap(({ status }) => status ?? []);
  return (
    nodes.some(({ active }) => active) ||
    statuses.every(one => statuses.every(other => isSameSeal(one, other)))
  );
}

export function isUpgraded({ plan: { to } }: UpgradeRun, { status }: NodeState): boolean {
  return to !== undefined && matchesVersion(status?.version, to);
}

/**
 * Returns whether an earlier run may have restarted this node, and ended before it submitted the key shares.
 */
export function awaitsUnseal(run: UpgradeRun, node: NodeState): boolean {
  return needsShares(node) && (run.plan.to === undefined || isUpgraded(run, node));
}

/**
 * Returns whether the run may proceed with the nodes in this state. An interrupted run leaves at most one
 * node out of service. Someone may also have sealed that node on purpose, so without `takeOver`, a node with
 * the new version must show that there was such a run. A dry run always needs `takeOver`, because callers
 * also use it to check whether the next node may be stopped.
 */
function canContinue(
  run: UpgradeRun,
  nodes: readonly NodeState[],
  oldSeals: CheckedNodes['oldSeals'],
): boolean {
  const [outOfService, second] = nodes.filter(node => !isUnsealed(node));
  if (outOfService === undefined) return true;
  if (second !== undefined || outOfService.status?.initialized === false) return false;
  // A node on the old seal may report no status, and its restart is the cure.
  if (oldSeals.has(outOfService.address)) return true;
  return run.takeOver || (!run.planOnly && nodes.some(node => isUpgraded(run, node)));
}

export function nodesDownError(run: UpgradeRun, nodes: readonly NodeState[]): VaultError {
  const outOfService = nodes.filter(node => !isUnsealed(node));
  const canTakeOver =
    outOfService.length === 1 &&
    (nodes.length > 2 || (!run.planOnly && outOfService.every(node => awaitsUnseal(run, node))));
  const hint =
    canTakeOver && !run.takeOver ? '. If an earlier run stopped this one, set "takeOver" to restart it' : '';
  const cause = mainFailure(outOfService);
  const start = nodes.some(({ status }) => status?.recovery_seal)
    ? 'Start every member, check the seal key and the log of each that stays sealed'
    : 'Start and unseal every member';
  const advice = cause && !isNodeUnavailable(cause) ? '' : `. ${start}, or remove those that are lost${hint}`;
  return new VaultError(
    'NOT_CONVERGED',
    `${where}: ${outOfService.map(describeNode).join(', ')}. No node was restarted${advice}`,
    { cause },
  );
}

async function checkVersions(run: UpgradeRun, statuses: readonly SealStatus[]): Promise<void> {
  const { to } = run.plan;
  const distinct = [...new Set(statuses.map(({ version }) => version))];
  if (to === undefined) {
    if (distinct.length === 1) return;
    throw new InvalidInputError(
      'to',
      `is required, because the nodes run ${distinct.join(' and ')}; finish that upgrade first`,
    );
  }
  if (distinct.includes(''))
    throw new VaultError(
      'UNSUPPORTED_BY_SERVER',
      `${where}: a node hides its version; use a listener without "redact_version"`,
    );
  const newer = distinct.find(version => isDowngrade(version, to));
  if (newer !== undefined)
    throw new InvalidInputError(
      'to',
      `${to} is a downgrade from ${newer}, and may never become active on the newer data. Rollback: ${await rollbackAdvice(run, { newer, old: to, isAutoUnseal: statuses.some(one => one.recovery_seal) })}`,
    );
  // Otherwise a node that an earlier run rejected for its edition would count as upgraded.
  if (!isEnterprise(to) && new Set(distinct.map(isEnterprise)).size > 1)
    throw new InvalidInputError(
      'to',
      `must name the edition, because the nodes run ${distinct.join(' and ')}. Pass "${to}+ent" for Enterprise, or reinstall the nodes that have the wrong edition`,
    );
}

function checkSealAndStorage(
  { plan, unchecked }: UpgradeRun,
  status: SealStatus,
  changes: readonly VersionChange[],
): void {
  const { storage_type = 'raft' } = status;
  if (status.migration)
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${where}: a seal migration is in progress; finish it with migrateSeal first`,
    );
  if (changes.some(({ removed }) => removed.storage?.includes(storage_type)))
    throw new VaultError(
      'UNSUPPORTED_BY_SERVER',
      `${where}: ${plan.to} does not start with "${storage_type}" storage. Move the data to raft with "operator migrate" first`,
    );
  const type = sealTypeOf(status);
  const removedSeals = changes.flatMap(({ removed }) => removed.seal ?? []);
  if (type === undefined && removedSeals.length > 0)
    unchecked.add(
      `whether ${plan.to} has the seal: ${status.version} does not report its type. These need a plugin: ${removedSeals.join(', ')}`,
    );
  if (type === undefined || !removedSeals.includes(type)) return;
  if (plan.sealPlugin !== true) {
    throw new VaultError(
      'UNSUPPORTED_BY_SERVER',
      `${where}: ${plan.to} has no built-in seal "${type}", and would not start. Add its plugin to the configuration and set "sealPlugin", or change the seal with migrateSeal`,
    );
  }
  unchecked.add(`whether the plugin for the seal "${type}" works. The first node will show it`);
}
