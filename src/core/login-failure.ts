import { VaultError } from './errors.ts';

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
