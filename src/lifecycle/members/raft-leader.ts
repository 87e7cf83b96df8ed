import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { expectRaft } from '../../cluster/expect-raft.ts';
import { findLeader, isLeaderUnavailable, leaderAmong } from '../../cluster/find-leader.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { transferLeadership } from '../../cluster/transfer-leadership.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { type OnFailure, pollCall, type RecordFailure } from '../../core/poll.ts';
import type { CallOptions } from '../../routes.ts';
import type { MembershipOptions } from './membership-options.ts';

/** Returns the leader to send a change to. Rejects invalid options, and a cluster without raft storage. */
export async function raftLeader(
  vault: VaultClient,
  where: string,
  options: CallOptions,
  onFailure?: OnFailure,
): Promise<VaultClient> {
  checkDurations(options, 'timeoutMs');
  const { signal, timeoutMs = 120_000 } = options;
  const leader = await leaderAmong(vault, { signal, timeoutMs, onFailure });
  await expectRaft(leader, where, { signal });
  return leader;
}

/** Returns the current leader, or `undefined` if there is none. */
async function currentLeader(
  vault: VaultClient,
  { signal }: MembershipOptions,
): Promise<VaultClient | undefined> {
  try {
    return await findLeader(vault, { signal });
  } catch (error) {
    if (!isVaultError(error) || !error.retryable) throw error;
    return undefined;
  }
}

/**
 * Returns a poll that queries the leader after a change was applied. If the leader changes or stops
 * responding, that is not a failure: the poll returns `undefined`, and the next one goes to the new leader.
 */
export function pollLeader<Result>(
  vault: VaultClient,
  first: VaultClient,
  query: (leader: VaultClient, call: CallOptions) => Promise<Result>,
): (signal: AbortSignal, failed: RecordFailure) => Promise<Result | undefined> {
  let leader = first;
  return async (signal, failed) => {
    try {
      return await query(leader, { ...pollCall(signal, failed), timeoutMs: 5000 });
    } catch (error) {
      if (!isLeaderUnavailable(error)) throw error;
      failed(error);
      leader = (await currentLeader(vault, { signal })) ?? leader;
      return undefined;
    }
  };
}

/** Lets the leader step down, and returns its successor. */
export async function stepDownAndWait(
  vault: VaultClient,
  old: ClusterNode,
  { signal, timeoutMs = 120_000 }: MembershipOptions,
  onFailure: OnFailure,
): Promise<VaultClient> {
  const others = vault.nodes
    .filter(address => address !== addressOf(old))
    .map(address => ({ id: address, vault: vault.withNode(address) }));
  const wait = { signal, timeoutMs, onFailure };
  await transferLeadership(old, others, { ...wait, where: 'step-down' }, { isRequested: true }).catch(
    (error: unknown) => {
      throw withUnfinished(error, `${old.id} is still a voter`);
    },
  );
  const leader = await leaderAmong(vault, wait);
  if (leader.nodes[0] !== addressOf(old)) return leader;
  throw new VaultError(
    'NOT_CONVERGED',
    `step-down: ${addressOf(old)} is active again, so ${old.id} is still a voter; run this again`,
  );
}
