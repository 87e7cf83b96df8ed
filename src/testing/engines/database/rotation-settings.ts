import { type ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { nextCronMs } from './cron.ts';
import type { RotationSettings } from './records.ts';

/** The settings that a role has, without its other fields. */
export function rotationOf(role: RotationSettings): RotationSettings {
  const { rotation_period = 0, rotation_schedule, rotation_window } = role;
  return rotation_schedule
    ? { rotation_schedule, ...(rotation_window && { rotation_window }) }
    : { rotation_period };
}

/** Applies a write to the settings of a static role. A period replaces a schedule, and the other way round. */
export function changeRotation(
  old: RotationSettings,
  input: RotationSettings,
  nowMs: number,
): RotationSettings {
  const { rotation_period: period, rotation_schedule: schedule, rotation_window: window } = input;
  if (period !== undefined) {
    if (schedule !== undefined) {
      throw errorResponse(
        'mutually exclusive fields rotation_period and rotation_schedule were both specified; only one of them can be provided',
      );
    }
    if (period < 5) throw errorResponse('rotation_period must be 5 seconds or more');
    if (window !== undefined) throw errorResponse('rotation_window is invalid with use of rotation_period');
    return { rotation_period: period };
  }
  // Vault ignores a window that comes without a schedule.
  if (schedule === undefined) return rotationOf(old);
  try {
    nextCronMs(schedule, nowMs);
  } catch (error) {
    throw error instanceof SyntaxError ? invalid('could not parse rotation_schedule', error.message) : error;
  }
  const rotation_window = window ?? old.rotation_window;
  if (rotation_window === undefined) return { rotation_schedule: schedule };
  if (rotation_window < 3600)
    throw invalid('rotation_window is invalid', 'rotation_window must be 3600 seconds or more');
  return { rotation_schedule: schedule, rotation_window };
}

/** Vault's format string has no placeholder for the reason. */
function invalid(what: string, reason: string): ErrorResponse {
  return errorResponse(`${what}%!(EXTRA string=error, *errors.errorString=${reason})`);
}
