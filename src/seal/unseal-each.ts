import { addressOf, type ClusterNode } from '../cluster/cluster-node.ts';
import { isVaultError, type VaultError } from '../core/errors.ts';

/**
 * Calls `unseal` for one node after the other, also after one has failed: a node that missed a rekey rejects the shares
 * that unseal the others, and those may be a quorum.
 *
 * @throws the first node's error when all have been tried. Its message names the other nodes that failed.
 */
export async function unsealEach(
  nodes: readonly ClusterNode[],
  unseal: (node: ClusterNode) => Promise<void>,
): Promise<void> {
  const failures: { readonly node: ClusterNode; readonly error: VaultError }[] = [];
  for (const node of nodes) {
    try {
      await unseal(node);
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      failures.push({ node, error });
    }
  }
  const [first, ...others] = failures;
  if (first === undefined) return;
  const list = others.map(({ node, error }) => `${addressOf(node)} (${error.code})`).join(', ');
  if (list !== '') first.error.message += `. Unsealing also failed on ${list}`;
  throw first.error;
}
