import type { VaultClient } from '../../client.ts';
import { activeNode } from '../../cluster/active-node.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import { compareKeyGenerations, type KeyMark } from '../key-generation/key-mark.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { KeyStore } from '../stores/key-store.ts';
import { findCopies } from '../stores/store-copies.ts';
import { withoutCheckCode } from './collect-new-shares.ts';
import type { RekeyCall } from './rekey-attempt.ts';

/**
 * What shows which shares a used key store holds. Shares that holders enter do not show it, because they may
 * come from another set.
 */
export interface StoreEvidence {
  /** The shares themselves, if the store can be read. */
  readonly shares: readonly string[];
  readonly checks: readonly string[];
  /** Whether the store's mark shows that its shares are of the cluster's key generation, or that they are not. */
  readonly generation: ReturnType<typeof compareKeyGenerations>;
  readonly mark: KeyMark | undefined;
  /**
   * The cluster still has the key generation that the store's rekey was to replace. The server may accept the store's
   * shares all the same, because it writes the record of the generation after those that make them valid.
   */
  readonly isUnfinished: boolean;
}

export async function readStoreEvidence(
  store: KeyStore | undefined,
  shares: readonly string[],
  present: KeyMark,
): Promise<StoreEvidence> {
  const wereRead = shares.length > 0;
  const checks = wereRead ? [] : ((await store?.loadChecks?.()) ?? []);
  let mark: KeyMark | undefined;
  try {
    mark = await store?.loadMark?.();
  } catch (error) {
    // Shares that were read are evidence enough to finish their rekey.
    if (!wereRead) throw error;
  }
  // A changed generation proves nothing, because another rekey may have changed it.
  const isUnfinished = present.generation !== undefined && mark?.previousGeneration === present.generation;
  const compared = isUnfinished || mark?.cancelled ? 'different' : compareKeyGenerations(mark, present);
  return { shares, checks, generation: wereRead ? 'unknown' : compared, mark, isUnfinished };
}

/** Returns whether the store's mark shows a rekey that has neither finished nor been cancelled. */
export async function hasUnsettledRekey(store: KeyStore | undefined): Promise<boolean> {
  try {
    const mark = await store?.loadMark?.();
    return mark?.pendingRekey !== undefined && !mark.cancelled;
  } catch {
    return false;
  }
}

/** Returns whether a store that cannot be read shows that it holds shares. */
export async function isKnownToBeUsed(store: KeyStore | undefined): Promise<boolean> {
  try {
    return (await store?.loadMark?.()) !== undefined || Boolean((await store?.loadChecks?.())?.length);
  } catch {
    return false;
  }
}

/** Returns whether shares that the cluster accepts can be shown to be the store's. */
export function canRecognizeShares({ shares, checks, generation }: StoreEvidence): boolean {
  return shares.length > 0 || checks.length > 0 || generation === 'same';
}

export async function presentMark(vault: VaultClient, call: RekeyCall): Promise<KeyMark> {
  return await readKeyGeneration(await activeNode(vault, call), call.signal);
}

/**
 * Records in the store's mark that its rekey is one of those that were cancelled. Without that, a later run
 * that cannot read the key generation could not tell it from a finished one.
 */
export async function recordCancellation(
  store: KeyStore | undefined,
  nonces: ReadonlySet<string>,
): Promise<void> {
  if (nonces.size === 0) return;
  try {
    const mark = await store?.loadMark?.();
    if (mark !== undefined && [...nonces].some(nonce => rekeyId(nonce) === mark.pendingRekey))
      await store?.saveMark?.({ ...mark, cancelled: true });
  } catch {
    // The failure must not hide the run's result, and only makes a later run say less.
  }
}

/**
 * Of several stores that cannot be read, determines which have the valid shares, so that only those are named.
 *
 * @param isOfShares - Returns whether a mark belongs to these shares.
 */
export async function findCopiesOf(
  keyStore: KeyStore | undefined,
  valid: readonly TakenShare[],
  isOfShares: (mark: KeyMark) => boolean,
): Promise<void> {
  if (keyStore === undefined) return;
  await findCopies(keyStore, async store => {
    const checks = (await store.loadChecks?.()) ?? [];
    if (checks.length > 0) return (await withoutCheckCode(valid, checks)).length < valid.length;
    if (store.loadMark === undefined) return undefined;
    const mark = await store.loadMark();
    return mark !== undefined && isOfShares(mark);
  }).catch(() => {}); // The shares are valid by now, and the caller must learn that.
}

/** Returns the `pendingRekey` of a mark. The nonce itself is not stored, because it can cancel the rekey. */
export function rekeyId(nonce: string): string {
  const hash = sha256();
  hash.update(new TextEncoder().encode(nonce));
  return hash.digest().toHex().slice(0, 16);
}
