import { AuthMountMissingError } from '../auth/auth-mount-missing-error.ts';
import { MfaRequiredError } from '../auth/mfa.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { isUnrouted } from '../http/errors/intermediary.ts';
import { never, type RenewalState } from '../renewal/state.ts';

/**
 * Returns the error for a request that gets no token. `cause` is the last failure.
 *
 * @param givesUp - Whether the session closes after this error, so that it makes no further attempt.
 */
export function noTokenError(
  method: string,
  { lastFailure, loginsRejected, plan, work, lastSerial }: RenewalState,
  cause: unknown,
  dateOf: (atMs: number) => Date | undefined,
  givesUp: boolean,
): VaultError {
  const where = `session (${method})`;
  const why = cause === undefined ? 'the login has not finished' : messageOf(cause);
  // The scheduled action may be a renewal, because a failed `login()` is not retried while the old token
  // works.
  const next = plan.action === 'login' ? dateOf(plan.atMs)?.toISOString() : undefined;
  // A redirect that outlasts an election shows that the client lacks an address, which its own error explains.
  if (lastSerial === 0 && isVaultError(cause, 'REDIRECT_REFUSED')) return cause;
  // A wrong address has the same error, however long the session has waited for a route.
  if (lastSerial === 0 && isVaultError(cause) && isUnrouted(cause)) return cause;
  if (!loginsRejected) {
    const code = lastSerial === 0 ? 'LOGIN_FAILED' : 'SESSION_EXPIRED';
    const message = `${where}: ${givesUp || (next === undefined && work === undefined) ? '' : 'no token yet, still trying: '}${why}`;
    return new VaultError(code, message, { cause, retryable: true });
  }
  if (isVaultError(cause, 'APPROVAL_PENDING') || cause instanceof MfaRequiredError) return cause;
  if (lastFailure?.kind === 'denied') {
    // An invalid request, such as one with an expired JWT, does not indicate a lockout.
    const noLock =
      lastFailure.code === 'INVALID_REQUEST' ||
      cause instanceof AuthMountMissingError ||
      lastFailure.noLockout;
    const lock = noLock ? '' : '; five rejected logins lock the role for 15 minutes';
    const then = givesUp || next === undefined ? '' : `; the next attempt is at ${next}`;
    // No server has denied or counted a login that the client refused to send.
    const what = propertiesOf(cause).unsent === true ? why : `the server denies logins: ${why}${lock}`;
    const message = `${where}: ${what}${then}`;
    return new VaultError('LOGIN_FAILED', message, { cause, retryable: true });
  }
  const code = lastFailure?.code ?? 'LOGIN_FAILED';
  // The method's own message says when it resends the credentials.
  if (lastFailure?.withheldMs && lastFailure.withheldMs < never)
    return new VaultError(code, `${where}: ${why}`, { cause });
  const wait =
    next === undefined && work?.kind !== 'login'
      ? 'the session does not try again by itself'
      : 'for now, a login needs other credentials';
  return new VaultError(code, `${where}: ${why}; ${wait}`, { cause });
}

/**
 * Returns the message of an error of this package. Other errors may contain secrets, so theirs is not shown.
 */
export function messageOf(error: unknown): string {
  return isVaultError(error)
    ? error.message
    : 'the login method threw an error; its message is withheld because it may contain a secret';
}
