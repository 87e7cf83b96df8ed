import type { Core } from '../endpoint/core.ts';
import type { Place } from '../endpoint/engine.ts';
import type { Mount } from '../records/mount.ts';
import type { Storage } from '../storage/storage.ts';
import { fieldSeconds } from '../wire/go-duration.ts';
import { errorResponse } from '../wire/server-error.ts';

type Failures = { readonly count: number; readonly lastMs: number };

export interface Lockout {
  readonly isDisabled: boolean;
  readonly threshold: number;
  readonly durationSeconds: number;
  readonly counterResetSeconds: number;
}

const keyOf = (alias: string): string => `lockout/${alias}`;

/** The lockout of a mount as it was tuned. 0 stands for the default. */
export function tunedLockout({ config: { user_lockout_config: tuned = {} } }: Mount): Lockout {
  const seconds = (name: string): number => {
    const value = tuned[name];
    return value && value !== 'system' ? Math.trunc(fieldSeconds(String(value))) : 0;
  };
  return {
    isDisabled: tuned['lockout_disable'] === true,
    threshold: Number(tuned['lockout_threshold'] ?? 0),
    durationSeconds: seconds('lockout_duration'),
    counterResetSeconds: seconds('lockout_counter_reset_duration'),
  };
}

function lockoutOf(mount: Mount): Lockout {
  const tuned = tunedLockout(mount);
  return {
    isDisabled: tuned.isDisabled,
    threshold: tuned.threshold || 5,
    durationSeconds: tuned.durationSeconds || 15 * 60,
    counterResetSeconds: tuned.counterResetSeconds || 15 * 60,
  };
}

function isLocked({ core, mount, storage }: Place, alias: string): boolean {
  const failures = storage.get<Failures>(keyOf(alias));
  if (failures === undefined) return false;
  const { isDisabled, threshold, durationSeconds } = lockoutOf(mount);
  return !isDisabled && failures.count >= threshold && core.now() - failures.lastMs < durationSeconds * 1000;
}

export function checkLockout(place: Place, alias: string): void {
  if (isLocked(place, alias)) throw errorResponse('permission denied', 403);
}

/** The count outlasts a lockout that is shorter than the counter reset, so one more failure locks the user again. */
export function countFailure({ core, mount, storage }: Place, alias: string): void {
  const { isDisabled, counterResetSeconds } = lockoutOf(mount);
  if (isDisabled) return;
  const before = storage.get<Failures>(keyOf(alias));
  const recent = before !== undefined && core.now() - before.lastMs < counterResetSeconds * 1000;
  storage.put(keyOf(alias), { count: recent ? before.count + 1 : 1, lastMs: core.now() });
}

export function forgetFailures({ mount, storage }: Place, alias: string): void {
  if (storage.get(keyOf(alias)) !== undefined && !lockoutOf(mount).isDisabled) storage.delete(keyOf(alias));
}

/** The users who are locked out of a mount. */
export function lockedAliases(core: Core, mount: Mount): readonly string[] {
  const storage = core.mounts.storage(mount);
  return storage.list('lockout/').filter(alias => isLocked({ core, mount, storage }, alias));
}

export function unlockAlias(storage: Storage, alias: string): void {
  storage.delete(keyOf(alias));
}
