import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { InvalidInputError } from '../../core/errors.ts';

/** Rejects a client or an address in place of a node. */
export function checkNode(node: ClusterNode): void {
  if (!node?.vault) throw new InvalidInputError('node', 'must be { id, vault }, with a client of that node');
}
