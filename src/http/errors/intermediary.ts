/** Distinguishes the responses of proxies, gateways and load balancers from those of Vault. */
import { isVaultError, type VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { type TransportResponse, transportErrorCode } from '../transport.ts';
import type { Exchange } from './describe-request.ts';
import { protocolError } from './failures.ts';

type Head = Pick<TransportResponse, 'status' | 'header'>;

/**
 * Coming from Vault, these statuses would mean that a secret does not exist, a token is invalid, or an
 * operation is unsupported.
 */
const rejectionStatuses: ReadonlySet<number> = new Set([401, 403, 404, 405, 407, 410, 421]);

/**
 * Throws `PROTOCOL` for a rejection that is not in Vault's format, because it says nothing about the data or
 * the token.
 */
export function checkRejectionIsFromVault(head: Head, body: unknown, exchange: Exchange): void {
  if (!rejectionStatuses.has(head.status) || hasVaultFormat(head, body, exchange)) return;
  const advice =
    head.status === 401
      ? 'if a gateway needs credentials, pass them as "headers" of the client'
      : 'check the routes of the gateway or proxy at this address';
  throw protocolError(`responded with ${head.status} without Vault's "errors" list; ${advice}`, exchange);
}

function hasVaultFormat(head: Head, body: unknown, { route }: Exchange): boolean {
  // The only rejection without a body is the response to a PATCH of a missing secret.
  if (body === undefined)
    return (
      head.status === 404 && route.startsWith('PATCH ') && head.header('content-type') === 'application/json'
    );
  const { errors, warnings, data, lease_id, error_description } = body as Record<string, unknown>;
  return (
    isStrings(errors) ||
    isStrings(warnings) ||
    lease_id !== undefined ||
    (typeof data === 'object' && data !== null && 'metadata' in data) || // a deleted version
    (head.status === 401 && error_description !== undefined) // Vault as an OIDC provider
  );
}

function isStrings(value: unknown): boolean {
  return Array.isArray(value) && value.every(item => typeof item === 'string');
}

/**
 * Returns whether an intermediary reports that it got no response from the node. The request may have reached
 * the node.
 */
export function isGatewayFailure(error: object): boolean {
  const { status, errors = [] } = error as { readonly status?: number; readonly errors?: readonly string[] };
  // `bao proxy` and the agents report this in Vault's error format.
  if (status === 500) return errors.some(text => text.startsWith('failed to get the response'));
  return status === 408 || (errors.length === 0 && (status === 502 || status === 503 || status === 504));
}

/**
 * Returns whether the mock of a test has no handler for a request. Unlike an outage, this does not resolve
 * itself. This is the one place that knows how nock, undici's `MockAgent` and MSW report it.
 */
export function isUnmocked(
  error: VaultError & { readonly status?: number; readonly errors?: readonly string[] },
): boolean {
  if (error.code !== 'NETWORK') return error.status === 501 && error.errors?.length === 0; // nock 15
  const reason = transportErrorCode(error.cause) ?? String(Object(error.cause).message);
  return /^ERR_NOCK_NO_MATCH$|^UND_MOCK_ERR_MOCK_NOT_MATCHED$|\[MSW\]/.test(reason);
}

/**
 * Like `isUnmocked`, but also true for an error thrown by a handwritten mock. A real network error has a
 * code, or is the `TypeError` of `fetch`.
 */
export function mayBeFromMock(error: unknown): boolean {
  if (!isVaultError(error)) return false;
  const { code, cause } = error;
  const isPlainError = transportErrorCode(cause) === undefined && Object(cause).name === 'Error';
  return isUnmocked(error) || (code === 'NETWORK' && isPlainError);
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
  return isVaultError(error) && (blockedCodes.has(error.code) || isUnmocked(error));
}

/**
 * A `catch` handler for an optional request: returns `undefined` if the path is blocked, and rethrows other
 * errors.
 */
export function unlessBlocked(error: unknown): undefined {
  if (!isBlocked(error)) throw error;
}
