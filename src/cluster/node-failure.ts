import { isVaultError, type VaultError } from '../core/errors.ts';
import { isGatewayFailure } from '../http/errors/intermediary.ts';

/**
 * Returns whether a node that is down, sealed or without a leader fails like this. Any other failure, such as an
 * untrusted certificate or a gateway's 403, says nothing about the state of the node.
 */
export function isNodeUnavailable(error: VaultError): boolean {
  if (error.code === 'NETWORK') return error.retryable;
  return (
    ['TIMEOUT', 'SEALED', 'NOT_INITIALIZED', 'NO_ACTIVE_NODE'].includes(error.code) || isGatewayFailure(error)
  );
}

/** Returns whether the node itself has responded with an error, as one does that cannot decrypt its data. */
export function isOwnFailure(error: unknown): error is VaultError {
  return isVaultError(error, 'SERVER_ERROR') && !isGatewayFailure(error);
}

/**
 * Returns the failure to report for several nodes. An outage comes last, because a cluster tolerates one,
 * and a seal after that, because a new node is sealed.
 */
export function mainFailure(
  results: readonly { readonly error?: VaultError | undefined }[],
): VaultError | undefined {
  const errors = results.flatMap(({ error }) => error ?? []);
  return (
    errors.find(error => !isNodeUnavailable(error)) ??
    errors.find(({ code }) => code !== 'SEALED') ??
    errors[0]
  );
}

export function describeFailure(node: string, error: VaultError): string {
  return `${node} ${isNodeUnavailable(error) ? 'does not respond' : 'cannot be queried'} (${error.message})`;
}
