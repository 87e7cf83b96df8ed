/**
 * A lock in a KV v2 secret. Releasing it fails if it is no longer yours.
 *
 * - The lock does not expire. Once you know that its owner has stopped, write `{ owner: null }`.
 * - Never release it with `delete` or `deleteMetadata`, which also remove a lock that somebody else holds.
 * - After any error other than `CHECK_AND_SET_FAILED`, you may or may not hold the lock.
 * - Do not use `reads: 'any'` or `withNode`. A lagging OpenBao standby would reject the release as a
 *   conflict.
 */
import { isVaultError, type Kv2 } from '@org/vault-lifecycle';

/** Returns a function that releases the lock, or undefined if it is held. */
export async function tryLock(kv: Kv2, path: string): Promise<(() => Promise<unknown>) | undefined> {
  const last = await kv.read(path).catch(error => {
    if (!isVaultError(error, 'NOT_FOUND')) throw error;
  });
  if (last?.data?.owner) return undefined;
  try {
    // The owner is unique, because after a lost response another writer's identical data would count as ours.
    const mine = { owner: crypto.randomUUID() };
    const cas = last?.metadata.version ?? 0;
    const { version } = await kv.write(path, mine, { cas });
    return () => kv.write(path, { owner: null }, { cas: version });
  } catch (error) {
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
    return undefined;
  }
}
