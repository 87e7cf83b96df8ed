import type { VaultClient } from '../../client.ts';
import { checkWaits } from '../../cluster/check-waits.ts';
import { expectRaft } from '../../cluster/expect-raft.ts';
import { findLeader, leaderAmong, leaderWentAway } from '../../cluster/find-leader.ts';
import { isVaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import type { CallOptions } from '../../routes.ts';
import type { MembershipOptions } from './membership-options.ts';

/** Returns the leader that a change goes through. Refuses bad options, and a cluster without raft. */
export async function raftLeader(
  vault: VaultClient,
  where: string,
  options: CallOptions,
): Promise<VaultClient> {
  checkWaits(options, 'timeoutMs');
  checkOptions(options, { obeys: ['planOnly'] });
  const { signal, timeoutMs = 120_000 } = options;
  const leader = await leaderAmong(vault, { signal, timeoutMs });
  await expectRaft(leader, where, { signal });
  return leader;
}

/** Who leads at this moment, if anybody does. */
async function leaderNow(
  vault: VaultClient,
  { signal }: MembershipOptions,
): Promise<VaultClient | undefined> {
  try {
    return await findLeader(vault, { signal });
  } catch (error) {
    if (isVaultError(error) && error.retryable) return undefined;
    throw error;
  }
}

/**
 * Looks through the leader, for when the change is made: one that moves or stands still then is a matter of waiting
 * for the next one, not of failure.
 */
export function throughLeader<Seen>(
  vault: VaultClient,
  first: VaultClient,
  look: (leader: VaultClient, call: CallOptions) => Promise<Seen>,
): (signal: AbortSignal) => Promise<Seen | undefined> {
  let leader = first;
  return async signal => {
    try {
      return await look(leader, { signal, timeoutMs: 5000 });
    } catch (error) {
      if (!leaderWentAway(error)) throw error;
      leader = (await leaderNow(vault, { signal })) ?? leader;
      return undefined;
    }
  };
}

export async function stepAside(
  vault: VaultClient,
  old: VaultClient,
  options: MembershipOptions,
): Promise<VaultClient> {
  await old.sys.stepDown({ signal: options.signal });
  return (await pollUntil(
    () => leaderNow(vault, options),
    found => found !== undefined && found.nodes[0] !== old.nodes[0],
    {
      clock: vault.clock,
      where: 'step-down',
      timeoutMs: options.timeoutMs ?? 120_000,
      intervalMs: 200,
      signal: options.signal,
      missing: () => `no other node than ${old.nodes[0]} leads`,
    },
  )) as VaultClient;
}
