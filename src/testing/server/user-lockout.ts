import type { Call } from '../endpoint/engine.ts';
import type { Storage } from '../storage/storage.ts';
import { errorResponse } from '../wire/server-error.ts';

type Failures = { readonly count: number; readonly lastMs: number };

const threshold = 5;
const lockoutMs = 15 * 60_000;
const forgetMs = 15 * 60_000;

const keyOf = (alias: string): string => `lockout/${alias}`;

/** Rejects logins for 15 minutes after 5 failures. */
export function checkLockout({ storage, core }: Call, alias: string): void {
  const failures = storage.get<Failures>(keyOf(alias));
  if (failures === undefined || failures.count < threshold) return;
  if (core.now() - failures.lastMs < lockoutMs) throw errorResponse('permission denied', 403);
  storage.delete(keyOf(alias));
}

export function countFailure({ storage, core }: Call, alias: string): void {
  const before = storage.get<Failures>(keyOf(alias));
  const recent = before !== undefined && core.now() - before.lastMs < forgetMs;
  storage.put(keyOf(alias), { count: recent ? before.count + 1 : 1, lastMs: core.now() });
}

export function forgetFailures({ storage }: Call, alias: string): void {
  if (storage.get(keyOf(alias)) !== undefined) storage.delete(keyOf(alias));
}

/** The users who are locked out of a mount. */
export function lockedAliases(storage: Storage, nowMs: number): readonly string[] {
  return storage.list('lockout/').filter(alias => {
    const failures = storage.get<Failures>(keyOf(alias));
    return failures !== undefined && failures.count >= threshold && nowMs - failures.lastMs < lockoutMs;
  });
}

export function unlockAlias(storage: Storage, alias: string): void {
  storage.delete(keyOf(alias));
}
