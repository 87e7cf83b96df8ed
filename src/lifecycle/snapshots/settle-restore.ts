import type { VaultClient } from '../../client.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { ApplyWatcher } from './apply-watcher.ts';
import { changesSeal, type RestoredShares, shareSteps } from './key-change.ts';
import { reloadStandbys } from './reload-standbys.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import {
  nextStepOf,
  type RestoredNode,
  type RestoreReport,
  restartSteps,
  stateOf,
  unconfirmedRestoreError,
  unsealSteps,
} from './restore-report.ts';
import { staleStandbys, staleSteps } from './stale-standbys.ts';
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
  readonly isOpenBao: boolean;
  /** The next steps for members that the client has no address of. */
  readonly unlisted: readonly string[];
  /** The caller's key shares, if they are known to unseal the restored cluster. */
  readonly provenShares: ShareSource | undefined;
}

/** Waits until the outcome is known for each node, and works out the next steps. */
export async function settleRestore(
  uploaded: Uploaded,
  watcher: ApplyWatcher,
  options: RestoreSnapshotOptions,
): Promise<Pick<RestoreReport, 'state' | 'leader' | 'nodes' | 'nextSteps'>> {
  const { vault, address: leader, available, good, shares, isOpenBao, unlisted } = uploaded;
  const { signal, timeoutMs = 120_000, probe } = options;
  const { outcome, view } = await untilApplied(watcher, {
    vault,
    where,
    available,
    uploadedTo: leader,
    timeoutMs,
    signal,
    onPoll: ({ applied }) => reportProgress(options, 'apply', good.archiveBytes, good.archiveBytes, applied),
  });
  if (outcome === 'lost' || (outcome === 'unknown' && probe === undefined))
    throw unconfirmedRestoreError(outcome, leader, view);
  const observed = vault.nodes.map(
    (address): RestoredNode => ({ address, state: stateOf(address, available, outcome, view) }),
  );
  if (outcome === 'sealed') {
    const hasSameShares = shares.valid === 'same' && shares.mark?.seal === 'shamir';
    // A node that has not sealed itself still has the old keyring in memory, even if it has received the snapshot.
    const nodes = observed.map(
      (node): RestoredNode => (hasSameShares && node.state === 'applied' ? { ...node, state: 'away' } : node),
    );
    const unsealed = nodes.filter(({ state }) => state !== 'sealed');
    const steps = hasSameShares
      ? [...unsealSteps(nodes), ...unsealed.flatMap(node => nextStepOf(node, shares, isOpenBao))]
      : restartSteps(nodes, shares);
    return { state: 'restart-needed', leader, nodes, nextSteps: [...steps, ...shareSteps(shares)] };
  }

  // A node reloads its state when it applies a snapshot as the leader, and when it becomes the leader.
  const standbys = addressesInState('applied', observed).filter(
    node => node !== leader && node !== view.leader?.address,
  );
  const { nodes, problems } = await checkStandbys(uploaded, observed, isOpenBao ? standbys : [], signal);
  const restarts = [
    ...staleSteps(nodes.filter(({ stale }) => stale).map(({ address }) => address)),
    ...unlisted,
  ];
  const nodeSteps = [...problems, ...nodes.flatMap(node => nextStepOf(node, shares, isOpenBao))];
  for (const node of addressesInState('applied', nodes)) {
    const notFound = `${outcome === 'applied' ? 'the snapshot was applied, but ' : ''}the probe did not succeed on ${node}`;
    // The error replaces the report, so it has to name the nodes that are sealed or stale.
    const missing = [notFound, ...nodeSteps, ...restarts].join('; ');
    if (probe !== undefined)
      await untilProbed(vault.withNode(node), probe, { where, timeoutMs, signal, missing });
  }
  // With the wrong seal, nodes serve secrets but respond to `sys/seal-status` with 500.
  if (changesSeal(shares)) {
    const nextSteps = [...restartSteps(nodes, shares), ...shareSteps(shares)];
    return { state: 'restart-needed', leader, nodes, nextSteps };
  }
  return {
    state: restarts.length > 0 || problems.length > 0 ? 'restart-needed' : 'applied',
    leader,
    nodes,
    // The restarts come last, because they need the absent nodes back and the shares proven.
    nextSteps: [...nodeSteps, ...shareSteps(shares), ...restarts],
  };
}

/** Finds the standbys that serve old state, and reloads them if the caller's shares allow it. */
async function checkStandbys(
  { vault, provenShares }: Uploaded,
  nodes: readonly RestoredNode[],
  standbys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<{ readonly nodes: readonly RestoredNode[]; readonly problems: readonly string[] }> {
  const stale = await staleStandbys(vault, standbys, signal);
  const reloaded =
    provenShares !== undefined && stale.length > 0
      ? await reloadStandbys(vault, stale, provenShares, signal)
      : undefined;
  return {
    nodes: nodes.map(({ address, state }): RestoredNode => {
      if (address === reloaded?.sealed) return { address, state: 'sealed' };
      const isStale = stale.includes(address) && !reloaded?.done.includes(address);
      return isStale ? { address, state: 'away', stale: true } : { address, state };
    }),
    problems: reloaded?.problem ? [`check why not every standby was reloaded: ${reloaded.problem}`] : [],
  };
}

function addressesInState(state: RestoredNode['state'], nodes: readonly RestoredNode[]): readonly string[] {
  return nodes.filter(node => node.state === state).map(({ address }) => address);
}
