/**
 * Verifies key shares with a join challenge, which the leader encrypts with the unseal key. Unlike a rehearsal,
 * this needs no permission, starts no rekey, and sends no share.
 */

import type { VaultClient } from '../../client.ts';
import type { CeremonyCall } from '../../cluster/active-node.ts';
import { discardChallenge } from '../../cluster/discard-challenge.ts';
import { leaderAmong } from '../../cluster/find-leader.ts';
import { isNodeUnavailable } from '../../cluster/node-failure.ts';
import { queryCheck } from '../../cluster/run-check.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { pollAtMost, type RecordFailure } from '../../core/poll.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { decryptChecksums, importUnsealKey } from '../../raft/archive/sealed-checksums.ts';
import type { TakenShare } from '../../seal/shares/share-intake.ts';
import { combine } from '../../shamir/combine.ts';

const base64 = /^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

interface FetchedChallenge {
  readonly challenge?: Uint8Array;
  /** The failure of the last request for it. */
  readonly error?: VaultError;
}

/**
 * Returns a challenge that is encrypted with the current unseal key, unless the cluster provides none within
 * `timeoutMs`. It uses an ID of its own, because Vault returns the same challenge for an ID even after a rekey.
 */
export async function currentChallenge(
  member: VaultClient,
  call: CeremonyCall & { readonly timeoutMs: number },
): Promise<FetchedChallenge> {
  const { clock } = member;
  const { signal } = call;
  const poll = async (failed: RecordFailure): Promise<FetchedChallenge & { readonly mayRetry?: boolean }> => {
    const leader = await leaderAmong(member, call);
    const server_id = `share-check-${clock.nowMs()}`;
    const request = {
      route: 'POST /sys/storage/raft/bootstrap/challenge',
      body: { server_id },
      needs: ['data.challenge'],
    };
    const { response, error, isBlocked } = await queryCheck(
      leader.withNamespace(''),
      (node, options) => node.send({ ...addedCheck(options), ...request }),
      signal,
    );
    failed(error);
    if (response === undefined) return { error, mayRetry: isTransient(error, isBlocked) };
    await discardChallenge(leader, server_id, signal);
    const { challenge } = (response.body as Envelope<{ readonly challenge: string }>).data;
    return base64.test(challenge) ? { challenge: Uint8Array.fromBase64(challenge) } : {};
  };
  return await pollAtMost(poll, seen => !seen.mayRetry, { ...call, clock, intervalMs: 500 });
}

/** During an election, a standby redirects to the former leader. */
function isTransient(error: VaultError, isBlocked: boolean): boolean {
  return error.code === 'REDIRECT_REFUSED' || (!isBlocked && (isNodeUnavailable(error) || error.retryable));
}

/** Returns whether a threshold of shares decrypts the challenge, or `undefined` if its format is unknown. */
export async function decryptsChallenge(
  shares: readonly TakenShare[],
  challenge: Uint8Array,
): Promise<boolean | undefined> {
  const key = combine(
    shares.map(({ bytes }) => bytes),
    { threshold: shares.length },
  );
  try {
    // Servers seal a challenge in the same way as the checksums of a snapshot.
    const answer = await decryptChecksums(challenge, await importUnsealKey(key));
    if ('code' in answer) return answer.code === 'sealed-sums-refused' ? false : undefined;
    answer.fill(0);
    return true;
  } finally {
    key.fill(0);
  }
}
