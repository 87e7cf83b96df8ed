import { toHex } from '../../core/bytes.ts';
import { sha256 } from '../../raft/archive/sha256.ts';
import { compareKeyGenerations, type KeyMark } from '../key-generation/key-mark.ts';
import type { KeyStore } from '../stores/key-store.ts';

/**
 * What shows which shares a used key store holds. Shares that holders enter do not show it, because they may
 * come from another set.
 */
export interface StoreEvidence {
  /** The shares themselves, if the store can be read. */
  readonly shares: readonly string[];
  readonly checks: readonly string[];
  /** How the key generation in the store compares with the cluster's. */
  readonly generation: ReturnType<typeof compareKeyGenerations>;
  readonly pendingRekey: string | undefined;
}

export async function readStoreEvidence(
  store: KeyStore | undefined,
  shares: readonly string[],
  present: KeyMark,
): Promise<StoreEvidence> {
  if (shares.length > 0) return { shares, checks: [], generation: 'unknown', pendingRekey: undefined };
  const checks = (await store?.loadChecks?.()) ?? [];
  const mark = await store?.loadMark?.();
  return {
    shares,
    checks,
    generation: compareKeyGenerations(mark, present),
    pendingRekey: mark?.pendingRekey,
  };
}

/** Returns the `pendingRekey` of a mark. The nonce itself is not stored, because it can cancel the rekey. */
export function rekeyId(nonce: string): string {
  const hash = sha256();
  hash.update(new TextEncoder().encode(nonce));
  return toHex(hash.digest()).slice(0, 16);
}
