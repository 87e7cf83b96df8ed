import type { VaultClient } from '../client.ts';
import { isVaultError, type VaultErrorCode } from '../core/errors.ts';
import { type NodeCall, queryNode, slowNodeTimeoutMs } from './query-nodes.ts';

/** How a server, a gateway or a mock rejects a request. */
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
 * Turns a rejected request into `undefined`. It is for requests that a procedure can do without: a
 * cluster that responds with errors may be the very reason for a restore.
 */
export function undefinedIfRejected(error: unknown): undefined {
  if (!isVaultError(error) || !rejectionCodes.includes(error.code)) throw error;
}

/**
 * Sends a request to one node, without retries. Returns `undefined` if it fails, except for invalid input,
 * which is a bug in this package.
 */
export async function optionalRequest<Response>(
  node: VaultClient,
  request: (node: VaultClient, call: NodeCall) => Promise<Response>,
  signal: AbortSignal | undefined,
): Promise<Response | undefined> {
  const { response, error } = await queryNode(node, request, { signal, nodeTimeoutMs: slowNodeTimeoutMs });
  if (error?.code === 'INVALID_INPUT') throw error;
  return response;
}
