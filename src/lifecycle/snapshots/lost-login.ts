import { isVaultError, type VaultErrorCode } from '../../core/errors.ts';

const codes: readonly VaultErrorCode[] = ['CREDENTIALS_REJECTED', 'LOGIN_FAILED', 'SESSION_EXPIRED'];

/** Returns whether a session has lost its token and cannot get another, as when its login is not in the snapshot. */
export function isLostLogin(error: unknown): boolean {
  return isVaultError(error) && codes.includes(error.code);
}
