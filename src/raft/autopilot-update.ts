import { type Duration, durationMs } from '../core/duration.ts';
import { warnOfNoEffect } from '../http/response/unsupported-fields.ts';
import type { AutopilotConfiguration, AutopilotUpdate } from './routes.ts';

const durations = [
  'last_contact_threshold',
  'dead_server_last_contact_threshold',
  'server_stabilization_time',
] as const;

/**
 * Warns of the settings that servers take for "not set": zero, and a duration under a second. They keep the old value
 * until the next election, and then use their default.
 *
 * @param read - Reads the configuration. The default `min_quorum` is 0, so only that tells whether one was dropped.
 */
export async function warnOfZeroSettings(
  update: AutopilotUpdate,
  read: () => Promise<AutopilotConfiguration | undefined>,
): Promise<void> {
  const warn = (field: string, least: string): void =>
    warnOfNoEffect('autopilot.configure', field, 'servers take that for "not set"', `below ${least}`);
  for (const name of durations) if (isUnderASecond(update[name])) warn(name, '1s');
  if (isZero(update.max_trailing_logs)) warn('max_trailing_logs', '1');
  if (isZero(update.min_quorum) && (await read())?.min_quorum) warn('min_quorum', '1');
}

function isZero(value: unknown): boolean {
  return value === 0 || value === '0';
}

function isUnderASecond(value: Duration | undefined): boolean {
  try {
    return value !== undefined && durationMs(value) < 1000;
  } catch {
    // The server has accepted a form that this client does not know.
    return false;
  }
}
