import { amendError } from '../core/amend-error.ts';
import type { Clock } from '../core/clock.ts';
import { isVaultError } from '../core/errors.ts';
import { sleepInRealTime } from '../core/real-time.ts';
import type { WaitOptions } from '../core/wait.ts';
import { addedCheck } from '../http/request/added-check.ts';

/** The time that a server gets to finish the few storage writes that create or revoke a token. */
const settleMs = 500;

/**
 * Pauses between listing accessors and looking them up. A server lists a new token before it has stored its lease,
 * and revokes a token that is looked up without one.
 */
export async function pauseAfterListing(
  clock: Clock,
  { signal }: WaitOptions,
  limitMs: number = Number.POSITIVE_INFINITY,
): Promise<void> {
  await sleepInRealTime(clock, Math.min(1000, Math.ceil(limitMs)), { signal, where: 'token lookup' });
}

/**
 * Looks up a token from the list of accessors, and returns `undefined` if it has expired or was revoked since.
 * Call {@link pauseAfterListing} first.
 *
 * A lookup that coincides with the token's creation or revocation gets the same 403 as a missing permission, so only
 * a later lookup tells them apart.
 */
export async function lookupListedToken<Call extends WaitOptions, Result>(
  clock: Clock,
  accessor: string,
  call: Call,
  lookup: (accessor: string, call: Call) => Promise<Result>,
): Promise<Result | undefined> {
  try {
    return await lookup(accessor, call).catch(ignoreDeleted);
  } catch (denial) {
    if (!isVaultError(denial, 'PERMISSION_DENIED')) throw denial;
    try {
      // A caller without the permission is denied this too, and does not wait. The suffix names the namespace.
      await lookup(`unknown-${accessor}`, addedCheck(call)).catch(ignoreDeleted);
      // Servers revoke a new token that is looked up before its lease is stored, so the retry must not be immediate.
      await pauseAfterListing(clock, call, settleMs);
      return await lookup(accessor, addedCheck(call)).catch(ignoreDeleted).catch(explainLoneDenial);
    } catch (error) {
      // Without another response, the denial is all that the server has said.
      throw isVaultError(error) && ('status' in error || error.code === 'ABORTED') ? error : denial;
    }
  }
}

/**
 * A server stores a token's accessor before the token, and denies every lookup of an accessor that stays alone. A policy
 * that denies one accessor looks the same, so the token cannot be skipped.
 */
function explainLoneDenial(error: unknown): never {
  if (!isVaultError(error, 'PERMISSION_DENIED')) throw error;
  const advice =
    'The lookup of another accessor was not denied, so this one may have no token, as after a leader has failed while it created one. Write to auth/token/tidy on the active node, which removes such accessors in the background, and run this again';
  throw amendError(error, { message: `${error.message}. ${advice}` });
}

function ignoreDeleted(error: unknown): undefined {
  if (isVaultError(error) && 'status' in error && /invalid accessor|bad token/.test(error.message))
    return undefined;
  throw error;
}
