import { isVaultError } from '../../core/errors.ts';
import { isTrustFailure, transportErrorCode } from '../../http/transport.ts';

/** Whether a failed login or connection shows that a setting is wrong, so that waiting for the server does not help. */
export function isMisconfiguration(error: unknown): boolean {
  if (!isVaultError(error)) return false;
  switch (error.code) {
    case 'LOGIN_FAILED':
      return error.name === 'MfaRequiredError' || isMisconfiguration(error.cause);
    case 'PERMISSION_DENIED':
      // Any other denied login may be a lockout, which others may have caused and which ends by itself.
      return error.name === 'AuthMountMissingError' || 'noLockout' in error;
    case 'INVALID_REQUEST':
    case 'NOT_FOUND':
    case 'UNSUPPORTED_BY_SERVER':
      return true;
    case 'NETWORK':
      // An expired certificate is an outage of the server: no setting of the client is wrong.
      return isTrustFailure(error.cause) && transportErrorCode(error.cause) !== 'CERT_HAS_EXPIRED';
    default:
      return false;
  }
}
