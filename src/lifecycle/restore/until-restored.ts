import type { VaultClient } from '../../client.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { isNodeUnavailable } from '../../cluster/node-failure.ts';
import { expectPause } from '../../cluster/report-silence.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { pollUntil, type RecordFailure } from '../../core/poll.ts';
import type { ApplyStatus, ApplyWatcher } from './apply-watcher.ts';
import { describeFailedLeader } from './failed-leader.ts';

/**
 * The outcome of a restore whose upload the leader accepted.
 * - `applied`: the current leader has the snapshot.
 * - `sealed`: too few nodes are unsealed to elect a leader.
 * - `lost`: another node leads, with the data from before the restore.
 * - `unknown`: there is no sentinel, so only the caller's probe can tell.
 */
export type ApplyOutcome = 'applied' | 'sealed' | 'lost' | 'unknown';

/** How long a state that may still change has to last before it is the outcome. */
const stableMs = 10_000;

export interface ApplyWaitOptions {
  readonly vault: VaultClient;
  readonly where: string;
  /** The nodes that were up and unsealed before the upload. */
  readonly available: readonly string[];
  /** The leader that received the snapshot. */
  readonly uploadedTo: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
  readonly onPoll: (view: ApplyStatus, failure?: VaultError) => void;
}

export interface ApplyResult {
  readonly outcome: ApplyOutcome;
  readonly view: ApplyStatus;
  /** How the leader that received the snapshot has failed, and what to do. */
  readonly leaderFailure: string | undefined;
}

/**
 * Waits until the outcome of a restore is certain. Once the other nodes have the snapshot, it does not wait
 * for nodes that seal themselves or die, because those will get it from the leader.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` if no leader was seen to have the snapshot within the time
 *   limit, which starts again whenever a further node has applied it.
 */
export async function untilRestored(watcher: ApplyWatcher, wait: ApplyWaitOptions): Promise<ApplyResult> {
  const { vault, where, timeoutMs, signal, onPoll } = wait;
  const { clock } = vault;
  let last: ApplyStatus | undefined;
  let candidate: { readonly outcome: ApplyOutcome; readonly sinceMs: number } | undefined;
  let wasSealed = false;
  let leaderFailure: string | undefined;
  let highestIndex = 0;
  let advancedAtMs = Number.NEGATIVE_INFINITY;
  const isCertain = (view: ApplyStatus): boolean => {
    last = view;
    if (highestIndex > 0 && view.index > highestIndex) advancedAtMs = clock.monotonicMs();
    highestIndex = Math.max(highestIndex, view.index);
    wasSealed ||= view.sealed.includes(wait.uploadedTo);
    leaderFailure = describeFailedLeader(wait.uploadedTo, wasSealed, view);
    const current = outcomeOf(view, wait);
    if (current?.outcome !== candidate?.outcome)
      candidate = current && { outcome: current.outcome, sinceMs: clock.monotonicMs() };
    return (
      current?.final === true ||
      (candidate !== undefined && clock.monotonicMs() - candidate.sinceMs >= stableMs)
    );
  };
  const poll = (_: AbortSignal, failed: RecordFailure): Promise<ApplyStatus> =>
    expectPause(signal, () => watcher.poll(failed));
  try {
    const view = await pollUntil(poll, isCertain, {
      clock,
      where,
      timeoutMs: Math.max(timeoutMs, 1000),
      intervalMs: 250,
      signal,
      onPoll,
      // The log does not count as progress, because a busy cluster also advances it with the data from before.
      remaining: ({ applied }) => vault.nodes.length - applied.length,
      onFailure: failure => {
        // A node does not respond while it applies a snapshot.
        if (last !== undefined && !isNodeUnavailable(failure)) onPoll(last, failure);
      },
      missing: seen =>
        `applied on ${seen?.applied.join(', ') || 'no node'} of ${vault.nodes.join(', ')}` +
        `${seen !== undefined && seen.sealed.length > 0 ? `; sealed: ${seen.sealed.join(', ')}` : ''}`,
    });
    return { outcome: (candidate as { readonly outcome: ApplyOutcome }).outcome, view, leaderFailure };
  } catch (error) {
    if (leaderFailure !== undefined && last?.leader?.data !== 'new') withUnfinished(error, leaderFailure);
    const accepted = 'The server accepted the snapshot and may still apply it';
    if (!isVaultError(error, 'NOT_CONVERGED')) throw withUnfinished(error, accepted);
    // The cluster has the snapshot once the leader has it, even if a follower is still behind.
    if (last?.leader?.data === 'new') return { outcome: 'applied', view: last, leaderFailure };
    if (last?.leader?.data === 'unknown') return { outcome: 'unknown', view: last, leaderFailure };
    // Short autopilot intervals make a deadlock likely on Vault, and an expiring lease can cause one on OpenBao.
    // A leader also commits entries just before it deadlocks, so only the second half of the wait counts.
    const isAdvancing = clock.monotonicMs() - advancedAtMs <= timeoutMs / 2;
    const advice = isAdvancing
      ? `. The raft log is still advancing (index ${highestIndex}), so leave the nodes running, and check the data`
      : isVaultError(error.cause) && !isNodeUnavailable(error.cause)
        ? ''
        : `. If a standby has "no space left on device", free its disk, and the restore continues. A large snapshot can take minutes. If ${wait.uploadedTo} stays unresponsive while no node logs progress, it has deadlocked: kill it with SIGKILL, start it, unseal it unless it has auto-unseal, and check the data`;
    const balancer =
      vault.nodes.length === 1
        ? '. If the address is that of a load balancer, an OpenBao standby may have received the snapshot, restored nothing and sealed itself'
        : '';
    const limit = `That limit is the "timeoutMs" of ${where}`;
    throw withUnfinished(error, `${limit}. ${accepted}; check the logs of these nodes${advice}${balancer}`);
  }
}

/**
 * Returns the outcome that one poll suggests. Unless it is `final`, it may still change, for example while
 * nodes seal themselves one after another.
 */
function outcomeOf(
  { applied, sealed, unresponsive, down, leader }: ApplyStatus,
  { vault, available, uploadedTo }: ApplyWaitOptions,
): { readonly outcome: ApplyOutcome; readonly final: boolean } | undefined {
  const all = (...nodes: readonly string[]): boolean => available.every(node => nodes.includes(node));
  if (all(...applied)) return { outcome: 'applied', final: true };
  if (all(...sealed) && leader?.data !== 'old') return { outcome: 'sealed', final: true };
  if (leader?.data === 'new')
    return all(...applied, ...sealed, ...unresponsive) ? { outcome: 'applied', final: false } : undefined;
  const unsealed = available.filter(node => !sealed.includes(node) && !down.includes(node));
  // Vault's leader may seal itself alone, and leave too few to elect another.
  const tooFew = sealed.includes(uploadedTo) && unsealed.length * 2 <= vault.nodes.length;
  if (leader === undefined && sealed.length > 0 && (unsealed.length === 0 || tooFew))
    return { outcome: 'sealed', final: false };
  if (leader?.data === 'unknown') return { outcome: 'unknown', final: false };
  if (leader === undefined || leader.address === uploadedTo) return undefined;
  return { outcome: 'lost', final: false };
}
