import { isVaultError, type VaultError, type VaultErrorCode } from '../core/errors.ts';
import type { PermissionDeniedError } from '../http/errors/error-from-response.ts';
import type { Failure } from './state.ts';
import { wrongPassword } from './wrong-password.ts';

/** The codes with which a healthy server rejects a request. */
const rejectionCodes: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'PERMISSION_DENIED',
  'INVALID_REQUEST',
  'NOT_FOUND',
  'UNSUPPORTED_BY_SERVER',
]);

/** Classifies a failed login, which decides whether and when the next one is attempted. */
export function classifyLogin(error: unknown): Failure {
  if (!isVaultError(error)) return { kind: 'transient', code: 'LOGIN_FAILED' };
  const { code } = error;
  const { withheldMs } = error as Pick<Failure, 'withheldMs'>;
  // `CredentialsError` and `MfaRequiredError` state in `remedy` whether another attempt can help.
  if ('remedy' in error)
    return { kind: error.remedy === 'none' ? 'hopeless' : 'unchanged', code, withheldMs };
  if (code === 'CREDENTIALS_REJECTED') return { kind: 'rejected', code, withheldMs };
  if (code === 'INVALID_INPUT') return { kind: lacksResources(error) ? 'transient' : 'unchanged', code };
  // Each attempt would create another request that people have to approve.
  if (code === 'APPROVAL_PENDING') return { kind: 'hopeless', code };
  if (code === 'LOGIN_FAILED' || rejectionCodes.has(code))
    return { kind: 'denied', code, ...('noLockout' in error && { noLockout: true }) };
  return { kind: 'transient', code, retryAfterMs: retryAfterOf(error) };
}

/** Whether a credential file could not be read for lack of file descriptors or memory. */
function lacksResources({ cause }: VaultError): boolean {
  return /^(?:EMFILE|ENFILE|ENOMEM|EAGAIN)$/.test(String((cause as { code?: unknown } | undefined)?.code));
}

/** Marks the error of a login with the time for which its method withholds the rejected credentials. */
export function withheldFor(withheldMs: number | undefined, error: VaultError): VaultError {
  return Object.defineProperty(error, 'withheldMs', { value: withheldMs, configurable: true });
}

/** Classifies a failed renewal as permanent (the token cannot be renewed) or transient. */
export function classifyRenewal(error: unknown): Failure {
  if (!isVaultError(error)) return { kind: 'transient', code: 'SERVER_ERROR' };
  const { code } = error;
  if (code === 'APPROVAL_PENDING' || rejectionCodes.has(code)) return { kind: 'refused', code };
  if (/failed to renew entry/.test(error.message)) return { kind: 'transient', code, declined: true };
  return { kind: 'transient', code, retryAfterMs: retryAfterOf(error) };
}

/**
 * Like {@link classifyRenewal}, for a token. Its auth method may query an identity provider at every renewal,
 * and reports an outage of that provider as a 400 with any text, or as a 403.
 */
export function classifyTokenRenewal(error: unknown): Failure {
  const failure = classifyRenewal(error);
  if (failure.kind !== 'refused') return failure;
  const { code, message } = error as VaultError;
  // The server sends the stored password at each renewal, so frequent retries would lock the account in the
  // directory. With Okta, an outage does not look like a wrong password, so there is no retry at all.
  if (wrongPassword.ldap.test(message) || wrongPassword.radius.test(message))
    return { ...failure, wrongPassword: true };
  if (Object.values(wrongPassword).some(pattern => pattern.test(message))) return failure;
  const isFromAuthMethod =
    code === 'INVALID_REQUEST' ? !/not renewable/.test(message) : /failed to renew entry/.test(message);
  return isFromAuthMethod ? { ...failure, declined: true } : failure;
}

/**
 * Returns whether a request failed because its token is invalid: revoked, expired, or from another cluster.
 * If a policy denies the path, the server responds with a list (`1 error occurred: ...`). For an invalid
 * token it responds with a bare `permission denied` or, from Vault 1.17 on, with `invalid token` in the list.
 */
export function isInvalidTokenError(error: unknown): boolean {
  if (!isVaultError(error, 'PERMISSION_DENIED')) return false;
  const { errors } = error as unknown as PermissionDeniedError;
  return errors.some(text => /^permission denied|invalid token/.test(text));
}

function retryAfterOf(error: object): number | undefined {
  const { retryAfterMs } = error as { retryAfterMs?: unknown };
  return typeof retryAfterMs === 'number' ? retryAfterMs : undefined;
}
