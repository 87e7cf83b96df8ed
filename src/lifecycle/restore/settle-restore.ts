import type { VaultClient } from '../../client.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { isNodeUnavailable } from '../../cluster/node-failure.ts';
import { isUnsealed } from '../../cluster/poll-nodes.ts';
import { uncheckedStep } from '../../cluster/spare-node.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { Restart } from '../../seal/restart-node.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { ApplyWatcher } from './apply-watcher.ts';
import { auditAdvice, describeSteps } from './describe-steps.ts';
import type { ExternalState } from './external-state.ts';
import type { RestoredShares } from './key-change.ts';
import { reloadStandbys } from './reload-standbys.ts';
import type { ReplacedKeys } from './replaced-keys.ts';
import type { Members } from './restore-members.ts';
import { type RestoreProgress, type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import { lostRestoreError, type RestoredNode, type RestoreReport, stateOf } from './restore-report.ts';
import {
  addressesOf,
  needsOtherSeal,
  needsRestart,
  planRestoreSteps,
  type RestoreResult,
} from './restore-steps.ts';
import type { RoleChanges } from './role-changes.ts';
import { staleStandbys } from './stale-standbys.ts';
import { StepRunner } from './step-runner.ts';
import { untilProbed } from './until-probed.ts';
import { type ApplyOutcome, untilRestored } from './until-restored.ts';

const where = 'restoreSnapshot';

/** What was known when the snapshot was uploaded. */
export interface Uploaded {
  readonly vault: VaultClient;
  /** The address of the leader that received the snapshot. */
  readonly address: string;
  /** The nodes that were up and unsealed. With `restart`, only those that also applied a new entry. */
  readonly available: readonly string[];
  readonly members: Members;
  readonly good: GoodSnapshot;
  readonly shares: RestoredShares;
  readonly replaced: ReplacedKeys;
  readonly isOpenBao: boolean;
  /** Why the cluster could not use its KMS before the upload. */
  readonly sealProblem: string | undefined;
  /** The next steps for members that the client has no address of. */
  readonly unlisted: readonly string[];
  readonly roles: RoleChanges;
  readonly external: readonly ExternalState[];
  /** The caller's key shares, if they are known to unseal the restored cluster. */
  readonly provenShares: ShareSource | undefined;
}

type Settled = Pick<RestoreReport, 'state' | 'nodes' | 'nextSteps'>;

/** The cluster once the outcome of the upload is known. */
interface Observed extends CheckedStandbys {
  readonly leader: string;
  readonly outcome: ApplyOutcome;
  readonly leaderFailure?: string | undefined;
}

/** Waits until the outcome is known for each node, plans the next steps, and executes those that it can. */
export async function settleRestore(
  uploaded: Uploaded,
  watcher: ApplyWatcher,
  options: RestoreSnapshotOptions,
): Promise<Settled> {
  const { restart } = options;
  const observed = await observe(uploaded, watcher, options).catch((error: unknown) => {
    throw withUnconfirmedSteps(error, uploaded, options);
  });
  const settled = restart
    ? await finish(uploaded, observed, watcher, { ...options, restart }).catch((error: unknown) => {
        const [step] = uploaded.members.addressSteps ?? [];
        throw step === undefined ? error : withUnfinished(error, `Also ${step}`);
      })
    : advise(observed, resultOf(uploaded, observed, options));
  if (observed.outcome === 'sealed' && restart === undefined) return settled;
  for (const node of addressesInState('applied', settled.nodes))
    await probeNode(uploaded, node, observed, options).catch((error: unknown) => {
      // The error replaces the report, so it has to name the nodes that are sealed or stale.
      throw settled.nextSteps.length > 0
        ? withUnfinished(error, `These steps remain: ${settled.nextSteps.join('; ')}`)
        : error;
    });
  return settled;
}

async function observe(
  uploaded: Uploaded,
  watcher: ApplyWatcher,
  options: RestoreSnapshotOptions,
): Promise<Observed> {
  const { vault, address: leader, available, good, shares, replaced, isOpenBao } = uploaded;
  const { signal, timeoutMs = 120_000, restart } = options;
  const result = await untilRestored(watcher, {
    vault,
    where,
    available,
    uploadedTo: leader,
    timeoutMs,
    signal,
    onPoll: ({ applied }, failure) =>
      reportProgress(options, 'apply', good.archiveBytes, good.archiveBytes, applied, failure),
  });
  const { outcome, view, leaderFailure } = result;
  if (outcome === 'lost') throw lostRestoreError(leader, result);
  const observed = vault.nodes.map(
    (address): RestoredNode => ({ address, state: stateOf(address, available, outcome, view) }),
  );
  if (outcome === 'sealed') {
    const hasSameShares = !needsOtherSeal({ isSealed: true, shares });
    // A node that has not sealed itself still has the old keyring in memory, even if it has received the snapshot.
    const nodes = observed.map(
      (node): RestoredNode => (hasSameShares && node.state === 'applied' ? { ...node, state: 'away' } : node),
    );
    return { outcome, leader, leaderFailure, nodes, replaced, problems: [] };
  }

  const active = view.leader?.address ?? leader;
  // The proven shares unseal only the snapshot, so no node is restarted until that is known to be in place.
  if (outcome === 'unknown' && restart) await probeNode(uploaded, active, result, options);
  // A node reloads its policies and mounts when it applies a snapshot as the leader, and when it becomes the leader.
  const standbys = addressesInState('applied', observed).filter(node => node !== leader && node !== active);
  return {
    outcome,
    leader: active,
    leaderFailure,
    ...(await checkStandbys(uploaded, observed, isOpenBao ? standbys : [], options)),
  };
}

function advise({ nodes, problems }: Observed, result: RestoreResult): Settled {
  const isStale = result.unlisted.length + problems.length > 0 || nodes.some(({ stale }) => stale);
  return {
    state: result.isSealed || isStale || needsRestart(result) ? 'restart-needed' : 'applied',
    nodes,
    nextSteps: [...problems, ...describeSteps(planRestoreSteps(result), result)],
  };
}

async function finish(
  uploaded: Uploaded,
  observed: Observed,
  watcher: ApplyWatcher,
  options: RestoreSnapshotOptions & { readonly restart: Restart },
): Promise<Settled> {
  const { signal, timeoutMs = 120_000, restart } = options;
  const { archiveBytes } = uploaded.good;
  const result = resultOf(uploaded, observed, options);
  const applied = addressesOf(observed.nodes.filter(({ state, stale }) => state === 'applied' || stale));
  let restarting: RestoreProgress['restarting'];
  const report = (failure?: VaultError): void => {
    // A node that restarts does not respond.
    if (failure === undefined || !isNodeUnavailable(failure))
      reportProgress(options, 'apply', archiveBytes, archiveBytes, applied, failure, restarting);
  };
  const { remaining, restarted, hasStaleNode, blockedBy } = await new StepRunner(planRestoreSteps(result), {
    vault: uploaded.vault.withNodes(addressesOf(result.nodes)),
    call: { where, signal, timeoutMs, onFailure: report },
    result,
    members: uploaded.members,
    watcher,
    restart,
    shares: uploaded.provenShares,
    hasProbe: options.probe !== undefined,
    allowDowntime: options.allowDowntime === true,
    onRestart(next) {
      restarting = next;
      report();
    },
  }).run();
  return {
    state: hasStaleNode ? 'restart-needed' : 'applied',
    nodes: observed.nodes.map(({ address }) => ({
      address,
      state: restarted.includes(address) ? 'applied' : 'away',
    })),
    nextSteps: [...describeSteps(remaining, result), ...(blockedBy ? [uncheckedStep(blockedBy)] : [])],
  };
}

async function probeNode(
  { vault }: Uploaded,
  node: string,
  { outcome, leaderFailure }: Pick<Observed, 'outcome' | 'leaderFailure'>,
  { probe, signal, timeoutMs = 120_000 }: RestoreSnapshotOptions,
): Promise<void> {
  if (probe === undefined) return;
  const isApplied = outcome === 'applied';
  const missing = `${isApplied ? 'the snapshot was applied, but ' : ''}the probe did not succeed on ${node}`;
  await untilProbed(vault.withNode(node), probe, { where, timeoutMs, signal, missing }).catch(
    (error: unknown) => {
      throw isApplied || leaderFailure === undefined ? error : withUnfinished(error, leaderFailure);
    },
  );
}

function resultOf(
  { available, members, good, shares, isOpenBao, unlisted, roles, external }: Uploaded,
  { leader, outcome, replaced, nodes: all }: Omit<Observed, 'problems'>,
  { restart }: RestoreSnapshotOptions,
): RestoreResult {
  const { servers, identified, others } = members;
  const nodes = all
    .filter(({ address }) => !addressesOf(others).includes(address))
    // A node that has come back meanwhile cannot be restarted if its ID is unknown.
    .map(
      (node): RestoredNode =>
        restart && !addressesOf(identified).includes(node.address)
          ? { address: node.address, state: 'away' }
          : node,
    );
  const missed = addressesOf(nodes.filter(({ state, stale }) => state === 'away' && !stale));
  const earlier = addressesOf(good.meta.servers);
  return {
    nodes,
    leader,
    isSealed: outcome === 'sealed',
    absent: missed.filter(node => !available.includes(node)),
    // An address that is unsealed may be that of a load balancer.
    unjoined: addressesOf(others.filter(node => !isUnsealed(node))),
    voterCount: servers?.filter(({ voter }) => voter).length ?? nodes.length,
    nonVoters: addressesOf(identified.filter(({ voter }) => !voter)),
    hasOtherServers:
      earlier.length > 0 && servers?.some(({ address }) => earlier.includes(address)) === false,
    canRestart: restart !== undefined,
    unlisted,
    roles,
    external,
    shares,
    replaced,
    isOpenBao,
  };
}

/** Adds the next steps to the error of an aborted or unconfirmed restore, which every available node may have applied. */
export function withUnconfirmedSteps(
  error: unknown,
  uploaded: Uploaded,
  options: RestoreSnapshotOptions,
): unknown {
  if (isVaultError(error, 'RESTORE_NOT_APPLIED')) return error;
  const { vault, available, address: leader, replaced } = uploaded;
  const nodes = vault.nodes.map(
    (address): RestoredNode => ({ address, state: available.includes(address) ? 'applied' : 'away' }),
  );
  const result = resultOf(uploaded, { nodes, leader, replaced, outcome: 'unknown' }, options);
  const steps = describeSteps(planRestoreSteps(result), result);
  // Restarts do not help nodes that reject the restored audit devices, so this advice comes first.
  const explained = isVaultError(error, 'NOT_CONVERGED')
    ? withUnfinished(error, `If no node becomes active, ${auditAdvice}`)
    : error;
  if (steps.length === 0) return explained;
  return withUnfinished(explained, `If the snapshot was applied, ${steps.join('; ')}`);
}

interface CheckedStandbys {
  readonly nodes: readonly RestoredNode[];
  readonly replaced: ReplacedKeys;
  readonly problems: readonly string[];
}

/** Finds the standbys that serve old state, and reloads them if the caller's shares allow it. */
async function checkStandbys(
  { vault, available, provenShares, replaced, good: { archiveBytes } }: Uploaded,
  nodes: readonly RestoredNode[],
  standbys: readonly string[],
  options: RestoreSnapshotOptions,
): Promise<CheckedStandbys> {
  const { signal, restart, timeoutMs = 120_000 } = options;
  const onFailure = (failure: VaultError): void =>
    reportProgress(options, 'apply', archiveBytes, archiveBytes, addressesInState('applied', nodes), failure);
  const waits = { vault, call: { where, signal, timeoutMs, onFailure } };
  const stale = await staleStandbys(vault, standbys, signal);
  const canSpareNode = nodes.every(
    ({ address, state }) => state === 'applied' || available.includes(address),
  );
  const reloaded =
    restart === undefined && provenShares !== undefined && stale.length > 0 && canSpareNode
      ? await reloadStandbys(waits, stale, provenShares)
      : undefined;
  return {
    nodes: nodes.map(({ address, state }): RestoredNode => {
      if (address === reloaded?.sealed) return { address, state: 'sealed' };
      const isStale = stale.includes(address) && !reloaded?.done.includes(address);
      return isStale ? { address, state: 'away', stale: true } : { address, state };
    }),
    // A reload shows which key the nodes use, whereas the comparison of records shows only which they store.
    replaced: reloaded?.rejoined === undefined ? replaced : { ...replaced, raftTls: !reloaded.rejoined },
    problems: reloaded?.problem ? [`check why not every standby was reloaded: ${reloaded.problem}`] : [],
  };
}

function addressesInState(state: RestoredNode['state'], nodes: readonly RestoredNode[]): readonly string[] {
  return nodes.filter(node => node.state === state).map(({ address }) => address);
}
