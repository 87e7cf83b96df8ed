/**
 * Requests that their caller can do without. The caller names the failures that it expects, with one of the predicates
 * here, and gets `undefined` for those. Any other error is rethrown.
 */

import { isVaultError, type VaultError, type VaultErrorCode } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { isGatewayFailure, isUnmocked } from './errors/intermediary.ts';
import { addedCheck } from './request/added-check.ts';
import type { Call, Reply } from './request/call.ts';
import type { CallOptions } from './request/route.ts';

/** Returns a `catch` handler that ignores the expected failures, as in `request.catch(undefinedIf(isBlocked))`. */
export function undefinedIf(isExpected: (error: unknown) => boolean): (error: unknown) => undefined {
  return error => {
    if (!isExpected(error)) throw error;
  };
}

const blockedCodes: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'PERMISSION_DENIED',
  'NOT_FOUND',
  'UNSUPPORTED_BY_SERVER',
  'PROTOCOL',
  'REDIRECT_REFUSED',
]);

/** Returns whether a policy, a gateway or a mock blocks this path, so that retrying cannot help. */
export function isBlocked(error: unknown): boolean {
  return isVaultError(error) && (blockedCodes.has(error.code) ? !isGatewayFailure(error) : isUnmocked(error));
}

const rejectionCodes: readonly VaultErrorCode[] = [
  'APPROVAL_PENDING',
  'INVALID_REQUEST',
  'NO_ACTIVE_NODE',
  'NOT_FOUND',
  'PERMISSION_DENIED',
  'PROTOCOL',
  'RATE_LIMITED',
  'REDIRECT_REFUSED',
  'SEALED',
  'SERVER_ERROR',
  'STALE_INDEX',
  'UNSUPPORTED_BY_FAKE',
  'UNSUPPORTED_BY_SERVER',
];

/**
 * Returns whether a server, a gateway or a mock has rejected the request. A restore expects that, because a cluster that
 * responds with errors may be the very reason for it.
 */
export function isRejection(error: unknown): error is VaultError {
  return isVaultError(error) && rejectionCodes.includes(error.code);
}

/** Returns whether an error says something about the node, as a timeout does, and not about the caller. */
export function isNodeFailure(error: unknown): error is VaultError {
  return isVaultError(error) && error.code !== 'ABORTED' && error.code !== 'INVALID_INPUT';
}

/** Returns whether a request has failed while its caller is still willing to wait. */
function isFailureBeforeDeadline(error: unknown): boolean {
  return isVaultError(error) && error.code !== 'ABORTED' && error.code !== 'TIMEOUT';
}

/** Reads from the leader what a write is about to change. A token or a mock that allows only the write must keep working. */
export function readBeforeWrite<const Options extends object, Result>(
  options: Options,
  read: (options: Options) => Promise<Result>,
): Promise<Result | undefined> {
  const call = addedCheck({ ...options, repeat: 'unsent', fromLeader: true, mayBeStale: true });
  return read(call).catch(undefinedIf(isFailureBeforeDeadline));
}

/**
 * Returns the `data` that a safety check decides on, from the leader. It is `undefined` if nothing is stored, or if the token,
 * a gateway or a mock does not allow the read. Any other failure stops the call.
 */
export async function readIfAllowed(
  vault: { send(call: Call): Promise<Reply> },
  call: Pick<Call, 'route' | 'params'>,
  { signal, timeoutMs }: CallOptions,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const read = addedCheck({
    ...call,
    signal,
    timeoutMs,
    fromLeader: true,
    mayBeStale: true,
    repeat: 'safe',
    needs: ['data'],
  });
  const reply = await vault.send(read).catch(undefinedIf(isBlocked));
  return reply && propertiesOf(propertiesOf(reply.body).data);
}

const maxWarningLookupMs = 2000;

/**
 * Returns the body of a response that only serves a warning. A warning must not fail or hold up its call, so there is
 * one short attempt, and the body is empty after any failure.
 */
export async function readForWarning(
  vault: { send(call: Call): Promise<Reply> },
  call: Call,
): Promise<Readonly<Record<string, unknown>>> {
  const timeoutMs = Math.min(call.timeoutMs ?? maxWarningLookupMs, maxWarningLookupMs);
  const reply = await vault.send(addedCheck({ ...call, timeoutMs, repeat: 'never' })).catch(() => undefined);
  return propertiesOf(reply?.body);
}
