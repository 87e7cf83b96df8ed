import { checkNumber } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';

/** When backups are due: at an interval after the last backup, or at fixed times of day. */
export type BackupTimes =
  | { readonly everyMs: number; readonly at?: undefined }
  /** `HH:MM` in UTC, such as `['02:30', '14:30']`. */
  | { readonly at: readonly string[]; readonly everyMs?: undefined };

const dayMs = 86_400_000;

/**
 * @throws {@link InvalidInputError} unless there is either a valid interval or a list of valid times of day.
 */
export function checkTimes({ everyMs, at }: BackupTimes): void {
  if ((everyMs === undefined) === (at === undefined)) {
    throw new InvalidInputError('plan', 'needs one of "everyMs" and "at"');
  }
  if (everyMs !== undefined) checkNumber('everyMs', everyMs, { min: 1000, unit: 'milliseconds' });
  if (at === undefined) return;
  if (!Array.isArray(at) || at.length === 0)
    throw new InvalidInputError('at', 'must name at least one time of the day');
  for (const [index, time] of at.entries()) {
    if (typeof time !== 'string' || !/^(?:[01]\d|2[0-3]):[0-5]\d$/.test(time)) {
      throw new InvalidInputError(`at[${index}]`, 'must be a time of the day in UTC, such as "02:30"');
    }
  }
}

/**
 * Returns when the next backup is due, given the time of the last one. The result is in the past if a backup
 * was missed, so a long downtime causes a single catch-up backup.
 */
export function nextDueMs(times: BackupTimes, lastMs: number | undefined): number {
  if (lastMs === undefined) return Number.NEGATIVE_INFINITY;
  if (times.everyMs !== undefined) return lastMs + times.everyMs;
  const midnight = Math.floor(lastMs / dayMs) * dayMs;
  const today = times.at.map(time => midnight + minutes(time) * 60_000);
  return Math.min(...[...today, ...today.map(ms => ms + dayMs)].filter(ms => ms > lastMs));
}

function minutes(time: string): number {
  const [hours = 0, rest = 0] = time.split(':').map(Number);
  return hours * 60 + rest;
}
