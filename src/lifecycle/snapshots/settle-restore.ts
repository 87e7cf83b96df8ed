import type { VaultClient } from '../../client.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { ApplyWatcher } from './apply-watcher.ts';
import type { RestoredShares } from './key-change.ts';
import { reloadStandbys } from './reload-standbys.ts';
import type { ReplacedKeys } from './replaced-keys.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import { type RestoredNode, type RestoreReport, stateOf, unconfirmedRestoreError } from './restore-report.ts';
import { needsRestart, otherSealSteps, runningClusterSteps, sealedClusterSteps } from './restore-steps.ts';
import { type RoleChanges, roleSteps } from './role-changes.ts';
import { staleStandbys } from './stale-standbys.ts';
import { untilApplied } from './until-applied.ts';
import { untilProbed } from './until-probed.ts';

const where = 'restoreSnapshot';

/** What was known when the snapshot was uploaded. */
export interface Uploaded {
  readonly vault: VaultClient;
  /** The address of the leader that received the snapshot. */
  readonly address: string;
  /** The nodes that were up and unsealed. */
  readonly available: readonly string[];
  readonly good: GoodSnapshot;
  readonly shares: RestoredShares;
  readonly replaced: ReplacedKeys;
  readonly isOpenBao: boolean;
  /** The next steps for members that the client has no address of. */
  readonly unlisted: readonly string[];
  readonly roles: RoleChanges;
  /** The caller's key shares, if they are known to unseal the restored cluster. */
  readonly provenShares: ShareSource | undefined;
}

/** Waits until the outcome is known for each node, and works out the next steps. */
export async function settleRestore(
  uploaded: Uploaded,
  watcher: ApplyWatcher,
  options: RestoreSnapshotOptions,
): Promise<Pick<RestoreReport, 'state' | 'leader' | 'nodes' | 'nextSteps'>> {
  const { vault, address: leader, available, good, shares, isOpenBao, unlisted, roles } = uploaded;
  const { signal, timeoutMs = 120_000, probe } = options;
  const { outcome, view } = await untilApplied(watcher, {
    vault,
    where,
    available,
    uploadedTo: leader,
    timeoutMs,
    signal,
    onPoll: ({ applied }, failure) =>
      reportProgress(options, 'apply', good.archiveBytes, good.archiveBytes, applied, failure),
  });
  if (outcome === 'lost' || (outcome === 'unknown' && probe === undefined))
    throw unconfirmedRestoreError(outcome, leader, view);
  const observed = vault.nodes.map(
    (address): RestoredNode => ({ address, state: stateOf(address, available, outcome, view) }),
  );
  const absent = addressesInState('away', observed).filter(node => !available.includes(node));
  const known = { absent, shares, replaced: uploaded.replaced, isOpenBao };
  if (outcome === 'sealed') {
    const hasSameShares = shares.valid === 'same' && shares.mark?.seal === 'shamir';
    // A node that has not sealed itself still has the old keyring in memory, even if it has received the snapshot.
    const nodes = observed.map(
      (node): RestoredNode => (hasSameShares && node.state === 'applied' ? { ...node, state: 'away' } : node),
    );
    const unsealSteps = (hasSameShares ? sealedClusterSteps : otherSealSteps)({ ...known, nodes });
    return { state: 'restart-needed', leader, nodes, nextSteps: [...unsealSteps, ...roleSteps(roles)] };
  }

  // A node reloads its policies and mounts when it applies a snapshot as the leader, and when it becomes the leader.
  const standbys = addressesInState('applied', observed).filter(
    node => node !== leader && node !== view.leader?.address,
  );
  const { problems, ...checked } = await checkStandbys(uploaded, observed, isOpenBao ? standbys : [], signal);
  const result = { ...known, ...checked };
  const { nodes } = result;
  const nextSteps = [...problems, ...roleSteps(roles), ...runningClusterSteps(result, unlisted)];
  for (const node of addressesInState('applied', nodes)) {
    const notFound = `${outcome === 'applied' ? 'the snapshot was applied, but ' : ''}the probe did not succeed on ${node}`;
    // The error replaces the report, so it has to name the nodes that are sealed or stale.
    const missing = [notFound, ...nextSteps].join('; ');
    if (probe !== undefined)
      await untilProbed(vault.withNode(node), probe, { where, timeoutMs, signal, missing });
  }
  const isStale = unlisted.length + problems.length > 0 || nodes.some(({ stale }) => stale);
  return { state: isStale || needsRestart(result) ? 'restart-needed' : 'applied', leader, nodes, nextSteps };
}

/** Returns the steps that apply if a restore with an unknown outcome was applied by every available node. */
export function unconfirmedSteps(uploaded: Uploaded): string[] {
  const { vault, available, shares, replaced, isOpenBao, roles } = uploaded;
  const nodes = vault.nodes.map(
    (address): RestoredNode => ({ address, state: available.includes(address) ? 'applied' : 'away' }),
  );
  const absent = addressesInState('away', nodes);
  return [...roleSteps(roles), ...runningClusterSteps({ nodes, absent, shares, replaced, isOpenBao }, [])];
}

interface CheckedStandbys {
  readonly nodes: readonly RestoredNode[];
  readonly replaced: ReplacedKeys;
  readonly problems: readonly string[];
}

/** Finds the standbys that serve old state, and reloads them if the caller's shares allow it. */
async function checkStandbys(
  { vault, available, provenShares, replaced }: Uploaded,
  nodes: readonly RestoredNode[],
  standbys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<CheckedStandbys> {
  const stale = await staleStandbys(vault, standbys, signal);
  const canSpareNode = nodes.every(
    ({ address, state }) => state === 'applied' || available.includes(address),
  );
  const reloaded =
    provenShares !== undefined && stale.length > 0 && canSpareNode
      ? await reloadStandbys(vault, stale, provenShares, signal)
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
