import type { NodeStatus } from '../../cluster/expect-one-cluster.ts';
import { isShamir, sealTypeOf } from '../../cluster/seal-type.ts';
import { isVaultError } from '../../core/errors.ts';
import { SnapshotInvalidError } from '../../raft/archive/verdict.ts';

/**
 * Returns advice if every attempt at a snapshot was cut off on a cluster with auto-unseal. The server encrypts
 * the checksums with its seal after the response has begun, so it cannot report that failure to the client.
 */
export function suspectSeal(nodes: readonly NodeStatus[], errors: readonly unknown[]): string | undefined {
  const status = nodes.find(node => node.status !== undefined && !isShamir(node.status))?.status;
  if (status === undefined || errors.length === 0 || !errors.every(isCutOff)) return undefined;
  const type = sealTypeOf(status);
  const seal = type === undefined ? 'auto-unseal' : `"${type}" seal`;
  return `every download was cut off, which happens when the cluster's ${seal} cannot use its KMS key. Check the leader's log and the seal's key and credentials, and restart no node until then, because it may not unseal`;
}

function isCutOff(error: unknown): boolean {
  // A proxy may turn the early end of a response into a broken connection.
  if (!(error instanceof SnapshotInvalidError)) return isVaultError(error, 'NETWORK');
  return error.verdict.problems.some(({ code }) =>
    ['empty', 'truncated', 'sealed-sums-empty'].includes(code),
  );
}
