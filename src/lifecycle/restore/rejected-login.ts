import { isVaultError } from '../../core/errors.ts';

/** Returns whether a session has no token because the server rejects its login, as when that is not in the snapshot. */
export function isRejectedLogin(error: unknown): boolean {
  if (!isVaultError(error, 'LOGIN_FAILED')) return isVaultError(error, 'CREDENTIALS_REJECTED');
  return isVaultError(error.cause, 'PERMISSION_DENIED') || isVaultError(error.cause, 'INVALID_REQUEST');
}
