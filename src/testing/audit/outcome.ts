import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { Facts } from '../wire/flavor.ts';
import { multiError } from '../wire/server-error.ts';
import type { AuditEvent } from './audit-event.ts';

/** How an audit line describes the result of a request. */
export interface Outcome {
  readonly error: string | undefined;
  /** The text of `response.data.error`. */
  readonly dataError: string | undefined;
  readonly hasResponse: boolean;
  /** Whether the request reached its mount. */
  readonly routed: boolean;
  /** Whose `auth` the line has: the caller's, that of a login, or none. */
  readonly auth: 'caller' | 'granted' | 'nobody';
}

/**
 * Distinguishes a rejection before routing, an error inside the mount, and a successful response, because each has
 * its own form in the log.
 */
export function outcomeOf(event: AuditEvent, facts: Facts): Outcome {
  const { phase, request, decision, response, error } = event;
  const denied = decision === undefined || !decision.allowed;
  const routed = !denied || existenceChecked(request);
  const base: Outcome = { error, dataError: undefined, hasResponse: false, routed, auth: 'caller' };
  if (phase === 'request') return base;
  if (event.isForwarded) return { ...base, hasResponse: true, ...forwardingFailure(event) };
  if (error === undefined) {
    const isLogin = request.token === undefined && response?.auth !== undefined;
    const hasResponse = facts.openbao || response !== undefined || event.wrapInfo !== undefined;
    return { ...base, hasResponse, routed: true, auth: isLogin ? 'granted' : 'caller' };
  }
  const withResponse = { ...base, dataError: error, hasResponse: true };
  const isMulti = /^\d+ errors? occurred:/.test(error);
  if (denied && error.startsWith('error converting input'))
    return { ...withResponse, error: multiError('invalid request') };
  if (denied) return { ...withResponse, error: isMulti ? error : multiError(error) };
  if (request.mount.path === '')
    return { ...withResponse, error: multiError('unsupported path'), routed: false };
  if (isMulti) return { ...base, hasResponse: facts.openbao };
  if (error === 'invalid role or secret ID' || error === 'invalid username or password') {
    return { ...withResponse, error: 'invalid credentials', auth: 'nobody' };
  }
  return { ...withResponse, error: underlyingError(error, request) };
}

/**
 * The error that a standby logs before it forwards a request. For token creation, the storage error appears only in
 * the hashed data.
 */
function forwardingFailure({ request, decision }: AuditEvent): Partial<Outcome> {
  const readOnly = 'cannot write to readonly storage';
  if (decision === undefined) return { error: 'please forward to the active node' };
  if (request.token === undefined && request.mount.class === 'auth')
    return { error: 'invalid request', dataError: readOnly, auth: 'nobody' };
  if (request.path.startsWith('auth/token/create'))
    return { error: multiError('invalid request'), dataError: readOnly };
  return { error: multiError(readOnly) };
}

/** After the caller is known and before its policies decide, the server checks whether a write creates or updates. */
export function existenceChecked({ operation, token, mount }: LogicalRequest): boolean {
  return token !== undefined && mount.path !== '' && (operation === 'create' || operation === 'update');
}

/** Errors that the server's code treats as ordinary responses. */
const silent =
  /^(missing data fields|missing secret_id|missing role_id|unknown audit backend |Could not find header)/;

function underlyingError(text: string, { token }: LogicalRequest): string | undefined {
  if (silent.test(text)) return undefined;
  if (text === 'bad token') return multiError('permission denied');
  if (text === 'enterprise-only feature') return multiError('unsupported path');
  return token === undefined ? multiError(text) : multiError('invalid request');
}
