import { addNode, removeNode } from '../../../../src/lifecycle/index.ts';
import type { ServerNode } from '../../../servers/index.ts';
import type { CuttableCluster } from './cuttable-cluster.ts';
import { wipe } from './expect-healthy.ts';
import { timeoutMs } from './row.ts';

/** Follows the advice to stop a node, remove it, and add it again with an empty data directory. */
export async function replaceInPlace(cluster: CuttableCluster, node: ServerNode): Promise<void> {
  const vault = cluster.client();
  await node.kill();
  await removeNode(vault, node.id, { timeoutMs });
  await wipe(node);
  await addNode(vault, { id: node.id, vault: vault.withNode(node.address) }, { shares: cluster.shares });
}
