import { isVaultError } from '../../core/errors.ts';
import { isTlsFailure, transportErrorCode } from '../../http/transport.ts';

/** Matches the errors for a role that does not exist, or that does not allow this service account. */
const wrongRole =
  /invalid role name|role .* could not be found|(service account name|namespace) not authorized/;

/**
 * Whether a failed login or connection shows that a setting is wrong, so that waiting for the server does not
 * help.
 */
export function isMisconfiguration(error: unknown): boolean {
  if (!isVaultError(error)) return false;
  switch (error.code) {
    case 'LOGIN_FAILED':
      return error.name === 'MfaRequiredError' || isMisconfiguration(error.cause);
    case 'PERMISSION_DENIED':
    case 'INVALID_REQUEST':
      // The status alone proves nothing: a lockout and an unreachable identity provider get 400 or 403 too.
      return error.name === 'AuthMountMissingError' || wrongRole.test(error.message);
    case 'NOT_FOUND':
    case 'UNSUPPORTED_BY_SERVER':
      return true;
    case 'NETWORK':
      // An expired certificate is an outage of the server: no setting of the client is wrong.
      return isTlsFailure(error.cause) && transportErrorCode(error.cause) !== 'CERT_HAS_EXPIRED';
    default:
      return false;
  }
}
