import type { VaultError } from '../core/errors.ts';
import type { NoWorkingShares } from './shares/find-working-shares.ts';

/** Explains why a server refused a set of shares, and what would show more. */
export function explainRejection(
  given: number,
  threshold: number,
  { ofAnotherKey, ofThreshold }: NoWorkingShares,
): string {
  if (ofAnotherKey) {
    return `all ${given} shares belong together, but not to this cluster: they are of another one, or older than the last rekey`;
  }
  if (ofThreshold !== undefined) {
    return `the ${given} shares belong together with a threshold of ${ofThreshold}, and the node counts to ${threshold}. It was running during the last rekey and has not read the new threshold: restart its process, then unseal it. If it was restarted already, it was killed in the middle of the rekey: delete its data directory and join it again`;
  }
  const which = `at least one of the ${given} is mistyped, of another cluster, or older than the last rekey`;
  if (threshold === 1) return which;
  return given === threshold
    ? `${which}; given ${threshold + 1} or more, this finds one that is wrong and leaves it out`
    : `${which}, and no ${threshold} of them work together; add shares`;
}

/** Whether the server itself looked at the shares: OpenBao refuses them by 400, Vault by 500, and proxies fail by others. */
export function isJudgement(error: VaultError & { readonly status?: number }): boolean {
  const { status, code } = error;
  return (status === 400 || status === 500) && code !== 'SEALED' && code !== 'NO_ACTIVE_NODE';
}
