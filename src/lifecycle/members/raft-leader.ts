import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { expectRaft } from '../../cluster/expect-raft.ts';
import { findLeader, isLeaderUnavailable, leaderAmong } from '../../cluster/find-leader.ts';
import { setupAdvice } from '../../cluster/standby-setup.ts';
import { isVaultError } from '../../core/errors.ts';
import { type OnFailure, pollCall, pollUntil, type RecordFailure } from '../../core/poll.ts';
import { checkOptions } from '../../http/request/check-options.ts';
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
  checkOptions(options, { obeys: ['planOnly'] });
  const { signal, timeoutMs = 120_000 } = options;
  const leader = await leaderAmong(vault, { signal, timeoutMs, onFailure });
  await expectRaft(leader, where, { signal });
  return leader;
}

/** Returns the current leader, or `undefined` if there is none. */
async function currentLeader(
  vault: VaultClient,
  { signal }: MembershipOptions,
  failed?: RecordFailure,
): Promise<VaultClient | undefined> {
  try {
    return await findLeader(vault, { signal });
  } catch (error) {
    if (!isVaultError(error) || !error.retryable) throw error;
    failed?.(isVaultError(error.cause) ? error.cause : undefined);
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

export async function stepDownAndWait(
  vault: VaultClient,
  old: VaultClient,
  options: MembershipOptions,
  onFailure: OnFailure,
): Promise<VaultClient> {
  await old.sys.stepDown({ signal: options.signal });
  return (await pollUntil(
    (_, failed) => currentLeader(vault, options, failed),
    found => found !== undefined && found.nodes[0] !== old.nodes[0],
    {
      clock: vault.clock,
      where: 'step-down',
      timeoutMs: options.timeoutMs ?? 120_000,
      intervalMs: 200,
      signal: options.signal,
      onFailure,
      missing: () =>
        `no node other than ${old.nodes[0]} has become the leader, so it is still a voter; ${setupAdvice}`,
    },
  )) as VaultClient;
}
