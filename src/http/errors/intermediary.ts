/** Tells the answers of proxies, gateways and load balancers from those of Vault. */
import { isVaultError, type VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { type TransportResponse, transportErrorCode } from '../transport.ts';
import type { Exchange } from './describe-request.ts';
import { protocolError } from './failures.ts';

type Head = Pick<TransportResponse, 'status' | 'header'>;

/** From Vault, these statuses would say that a secret is gone, or that a token or an operation is of no use. */
const refusals: ReadonlySet<number> = new Set([401, 403, 404, 405, 407, 410, 421]);

/** Throws `PROTOCOL` for a refusal that is not in Vault's form: it says nothing about the data or the token. */
export function checkRefusal(head: Head, body: unknown, exchange: Exchange): void {
  if (!refusals.has(head.status) || hasVaultsForm(head, body)) return;
  const advice =
    head.status === 401
      ? 'if a gateway needs credentials, pass them as "headers" of the client'
      : 'check the routes of the gateway or proxy at this address';
  throw protocolError(`answered ${head.status} without Vault's "errors" list; ${advice}`, exchange);
}

/** Returns whether a response has the header that servers send with every response. Mocks and gateways rarely do. */
export function hasVaultHeaders(head: Pick<Head, 'header'>): boolean {
  return head.header('cache-control') === 'no-store';
}

function hasVaultsForm(head: Head, body: unknown): boolean {
  // A PATCH of a missing secret gets no body.
  if (body === undefined) return head.header('content-type') === 'application/json' && hasVaultHeaders(head);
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

/** Returns whether an intermediary says that it got no answer from the node. The request may have arrived there. */
export function isGatewayFailure(error: object): boolean {
  const { status, errors = [] } = error as { readonly status?: number; readonly errors?: readonly string[] };
  // `bao proxy` and the agents answer in Vault's form.
  if (status === 500) return errors.some(text => text.startsWith('failed to get the response'));
  return status === 408 || (errors.length === 0 && (status === 502 || status === 503 || status === 504));
}

/**
 * Returns whether the mock of a test has no handler for a request. Unlike an outage, that does not pass. This is the one
 * place that knows how nock, undici's `MockAgent` and MSW report it.
 */
export function isUnmocked(
  error: VaultError & { readonly status?: number; readonly errors?: readonly string[] },
): boolean {
  if (error.code !== 'NETWORK') return error.status === 501 && error.errors?.length === 0; // nock 15
  const reason = transportErrorCode(error.cause) ?? String(Object(error.cause).message);
  return /^ERR_NOCK_NO_MATCH$|^UND_MOCK_ERR_MOCK_NOT_MATCHED$|\[MSW\]/.test(reason);
}

/** Also true for what a handwritten mock throws: a failure of the network has a code, or is the `TypeError` of `fetch`. */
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

/** Returns whether a policy, a gateway or a mock does not let this path through, so that waiting is of no use. */
export function isBlocked(error: unknown): boolean {
  return isVaultError(error) && (blockedCodes.has(error.code) || isUnmocked(error));
}

/** For the `catch` of a request that a call can do without. */
export function unlessBlocked(error: unknown): undefined {
  if (!isBlocked(error)) throw error;
}
