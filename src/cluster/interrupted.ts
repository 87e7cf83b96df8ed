import { isVaultError, VaultError } from '../core/errors.ts';

/**
 * An error about one request to a node that went away, or lost its leader, does not say how a procedure stands; this one
 * does. Any other error is returned as it is.
 */
export function asInterrupted(error: unknown, what: string, again: string): unknown {
  const lostLeader = isVaultError(error, 'NO_ACTIVE_NODE') && 'status' in error;
  if (!isVaultError(error) || !(lostLeader || error.code === 'NETWORK' || error.code === 'TIMEOUT'))
    return error;
  return new VaultError(
    error.code,
    `${what}: interrupted, perhaps in the middle; ${again}, and it continues from there (${error.message})`,
    { cause: error, retryable: true },
  );
}
