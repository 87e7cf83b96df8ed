import { isVaultError, VaultError } from '../core/errors.ts';
import { amendError } from '../http/errors/amend-error.ts';

/** Says in the message of `ABORTED` why the wait took so long. Its `cause` remains the signal's reason. */
export function withLastFailure(error: unknown, last: unknown): unknown {
  if (!isVaultError(error, 'ABORTED') || !isVaultError(last)) return error;
  return amendError(error, { message: `${error.message}; the last failure was: ${last.message}` });
}

/** `Session` satisfies it. A program's own stand-in may lack `health`. */
interface ReportsHealth {
  health?(): { readonly ready: boolean; readonly reason?: Pick<VaultError, 'code' | 'message'> };
}

/** Returns the failure that makes the requests of a session wait for a token, if there is one. */
export function loginFailure(session: object | undefined): VaultError | undefined {
  const { ready, reason } = (session as ReportsHealth | undefined)?.health?.() ?? {};
  if (ready || reason === undefined || reason.code === 'SESSION_EXPIRED') return undefined;
  return new VaultError(reason.code, reason.message, { retryable: true });
}
