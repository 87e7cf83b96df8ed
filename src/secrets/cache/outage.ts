import { isVaultError, type VaultErrorCode } from '../../core/errors.ts';

const outageCodes: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'NETWORK',
  'TIMEOUT',
  'SEALED',
  'NAMESPACE_SEALED',
  'NO_ACTIVE_NODE',
  'SERVER_ERROR',
  'RATE_LIMITED',
  'STALE_INDEX',
  'PROTOCOL',
  'SESSION_EXPIRED',
  'LOGIN_FAILED', // perhaps a lockout, which others may have caused
]);

/** Whether the server could not answer. "Denied" and "not found" are answers. */
export function isOutage(error: unknown): error is { readonly code: VaultErrorCode } {
  return isVaultError(error) && outageCodes.has(error.code);
}
