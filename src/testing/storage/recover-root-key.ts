import { combineParts, isRecoveryKey, openRootKey } from './barrier.ts';
import type { Storage } from './storage.ts';

/** Why shares do not unseal. Each endpoint has its own message for it. */
export type ShareProblem =
  | { readonly kind: 'combine'; readonly text: string }
  | { readonly kind: 'key-size'; readonly bytes: number }
  | { readonly kind: 'wrong-key' }
  | { readonly kind: 'wrong-recovery-key' };

export const wrongRecoveryKey = 'recovery key does not match submitted values';

/** The root key, or what is wrong with the shares. With a KMS key, they are recovery shares. */
export function openByShares(
  store: Storage,
  parts: readonly Uint8Array[],
  threshold: number,
  serviceKey?: Uint8Array,
): { readonly rootKey: Uint8Array } | { readonly problem: ShareProblem } {
  const combined = combineParts(parts, threshold);
  if ('problem' in combined) return { problem: { kind: 'combine', text: combined.problem } };
  if (serviceKey && !isRecoveryKey(store, serviceKey, combined.key))
    return { problem: { kind: 'wrong-recovery-key' } };
  const { length } = combined.key;
  if (length !== 16 && length !== 24 && length !== 32)
    return { problem: { kind: 'key-size', bytes: length } };
  const rootKey = openRootKey(store, serviceKey ?? combined.key);
  return rootKey === undefined ? { problem: { kind: 'wrong-key' } } : { rootKey };
}
