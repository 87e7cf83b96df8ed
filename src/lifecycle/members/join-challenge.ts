/**
 * Verifies key shares with a join challenge, which the leader encrypts with the unseal key. Unlike a rehearsal,
 * this needs no permission, starts no rekey, and sends no share.
 */
import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { fromBase64 } from '../../core/bytes.ts';
import type { Envelope } from '../../core/envelope.ts';
import { isVaultError } from '../../core/errors.ts';
import { uncached } from '../../http/request/uncached.ts';
import { decryptChecksums, importUnsealKey } from '../../raft/archive/sealed-checksums.ts';
import type { TakenShare } from '../../seal/shares/share-intake.ts';
import { combine } from '../../shamir/combine.ts';

const base64 = /^(?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/**
 * Returns a challenge that is encrypted with the current unseal key, or `undefined` if the leader provides none.
 *
 * It uses the node's own id, because Vault would otherwise keep giving that node a challenge from before a rekey,
 * which the verified shares cannot decrypt. The node must then fetch the new one, as a background join does by
 * itself. OpenBao stores no challenge, so nothing is replaced there.
 */
export async function currentChallenge(
  leader: VaultClient,
  id: string,
  signal: AbortSignal | undefined,
): Promise<Uint8Array | undefined> {
  // The node keeps its challenge if this path is blocked.
  if ((await fetchChallenge(leader, id, signal)) === undefined) return undefined;
  // Vault returns the same challenge for an id until it is answered, even after a rekey.
  await discardChallenge(leader, id, signal);
  return await fetchChallenge(leader, id, signal);
}

async function fetchChallenge(
  leader: VaultClient,
  server_id: string,
  signal: AbortSignal | undefined,
): Promise<Uint8Array | undefined> {
  const route = 'POST /sys/storage/raft/bootstrap/challenge';
  const response = await optionalRequest(
    leader,
    (node, call) => node.send({ ...uncached(call), route, body: { server_id }, needs: ['data.challenge'] }),
    signal,
  );
  if (response === undefined) return undefined;
  const { challenge } = (response.body as Envelope<{ readonly challenge: string }>).data;
  return base64.test(challenge) ? fromBase64(challenge) : undefined;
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

/**
 * Submits a challenge answer that is too short to be correct, which makes the leader discard the challenge
 * for this id. Returns whether it had one, or `undefined` if the response does not say.
 */
export async function discardChallenge(
  leader: VaultClient,
  id: string,
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  const body = { server_id: id, answer: 'AA==', cluster_addr: 'unused' };
  try {
    await leader.send({ route: 'POST /sys/storage/raft/bootstrap/answer', body, signal, repeat: 'never' });
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED') throw error;
    if (error.message.includes('invalid answer given')) return true;
    if (error.message.includes('no expected answer')) return false;
  }
  return undefined;
}
