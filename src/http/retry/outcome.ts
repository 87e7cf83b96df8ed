/** Determines and reports the overall outcome of a request's attempts. */
import { isVaultError } from '../../core/errors.ts';
import { amendError } from '../errors/amend-error.ts';
import { isBlocked } from '../errors/intermediary.ts';
import type { Call } from '../request/call.ts';
import type { Attempt, AttemptError } from './attempt.ts';
import type { PastAttempt } from './next-step.ts';

/**
 * Runs the request's `findLost` lookup. Returns the lost response if an attempt was applied, and `undefined`
 * if none was.
 *
 * @throws the error of an attempt if the lookup cannot tell.
 */
export async function findLostResponse(call: Call, history: readonly PastAttempt[]): Promise<unknown> {
  const last = history.at(-1) as PastAttempt;
  try {
    return await call.findLost?.(last.error);
  } catch (error) {
    // If no attempt is likely to have been applied, a blocked lookup does not prevent the retry. Otherwise
    // every election would fail the writes of a token without read permission. An abort is reported by the
    // retry itself.
    const isLookupBlocked = isBlocked(error) || isVaultError(error, 'ABORTED');
    if (isLookupBlocked && last.step !== 'throw' && history.every(({ applied }) => applied !== 'maybe'))
      return undefined;
    // A conflict would tell the caller that somebody else wrote, but it may be a conflict with the earlier
    // attempt.
    const isConflict = last.error.code === 'CHECK_AND_SET_FAILED';
    const unknown = isConflict ? history.slice(0, -1).findLast(({ applied }) => applied !== 'no') : undefined;
    throw (unknown ?? last).error;
  }
}

/** Returns the error for the caller. It is `unsent` only if none of the attempts can have been applied. */
export function reportedError(
  error: AttemptError,
  attempts: readonly Attempt[],
  writes: boolean,
): AttemptError {
  if (error.unsent !== true || attempts.every(({ applied }) => applied === 'no')) return error;
  const interrupted = writes ? attempts.findLast(({ applied }) => applied === 'maybe') : undefined;
  if (interrupted !== undefined) return interrupted.error;
  const message = error.message.replace(/nothing was sent/i, 'this attempt was not sent');
  const warning = writes ? '; the request may have been applied before that' : '';
  return amendError(error, { message: message + warning, unsent: false });
}
