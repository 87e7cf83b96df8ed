import { type Duration, durationMs } from '../core/duration.ts';
import { InvalidInputError } from '../core/errors.ts';
import type { AutopilotUpdate } from './routes.ts';

const durations = [
  'last_contact_threshold',
  'dead_server_last_contact_threshold',
  'server_stabilization_time',
] as const;

/**
 * Rejects the settings that servers take for "not set": zero, and a duration under a second. They keep the old value
 * until the next election, and then use their default.
 *
 * @param minQuorum - The stored one. Its default is 0, so 0 has no effect only if another value is stored.
 */
export function checkSettings(update: AutopilotUpdate, minQuorum: number | bigint = 0): void {
  for (const name of durations) if (isUnderASecond(update[name])) reject(name, '1s');
  if (isZero(update.max_trailing_logs)) reject('max_trailing_logs', '1');
  if (isZero(update.min_quorum) && minQuorum > 0) reject('min_quorum', '1');
}

function reject(field: string, least: string): never {
  throw new InvalidInputError(field, `must be at least ${least}, because servers ignore a lower value`);
}

export function isZero(value: unknown): boolean {
  return value === 0 || value === '0';
}

function isUnderASecond(value: Duration | undefined): boolean {
  try {
    return value !== undefined && durationMs(value) < 1000;
  } catch {
    // The server may accept a form that this client does not know.
    return false;
  }
}
