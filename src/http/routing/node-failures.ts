import type { VaultError } from '../../core/errors.ts';
import { lacksEncryptionKey } from '../errors/error-from-response.ts';
import { RequestFailedError } from '../errors/failures.ts';
import { isGatewayFailure } from '../errors/intermediary.ts';
import type { Exchange } from '../response/read-response.ts';

/** Whether the next request should go to another node. */
export function failsNode(error: VaultError): boolean {
  const { code } = error;
  return (
    code === 'NETWORK' ||
    code === 'TIMEOUT' ||
    code === 'NO_ACTIVE_NODE' ||
    code === 'SEALED' ||
    isGatewayFailure(error) ||
    lacksEncryptionKey(error)
  );
}

/**
 * A standby has redirected a request, and the redirect led nowhere. That nearly always means that nothing was carried
 * out. But a standby also redirects a request that it had forwarded, if the leader died before it answered.
 */
export class LeaderGoneError extends RequestFailedError {
  constructor(message: string, details: Exchange & { readonly cause: unknown }) {
    super('NO_ACTIVE_NODE', message, { ...details, unsent: true, retryable: true });
  }
}

/** A standby goes on naming a leader that has died until there is a new one. */
export function leaderOutOfReach(
  error: VaultError,
  route: string,
  standby: string,
  leader: string,
): VaultError {
  if (!(error instanceof RequestFailedError) || !error.unsent || !error.retryable) return error;
  const message = `${route}: ${standby} redirects to ${leader}, which cannot be reached; an election is probably under way`;
  const { node, attempts, cause } = error;
  return new LeaderGoneError(message, { route, node, attempts, cause });
}

/**
 * The node was to answer as the active one would, and redirects to an address that the client does not have. Behind a
 * load balancer, standbys do so for a while after an election.
 */
export function notPassedOn(cause: VaultError, exchange: Exchange): VaultError {
  const message =
    `${exchange.route}: ${exchange.node} cannot pass this on to the active node; an election is probably under way. ` +
    'If this lasts, pass all nodes of the cluster to the client';
  return new LeaderGoneError(message, { ...exchange, cause });
}
