import type { VaultClient } from '../client.ts';
import { queryNode, slowNodeTimeoutMs } from './query-nodes.ts';

/**
 * Returns whether a sealed node is known to be empty. Once it holds a join challenge, its seal status is the same as a
 * member's. So it is told to join itself, which changes nothing: a node with data ignores that, and an empty one fails.
 */
export async function hasNoData(node: VaultClient, signal: AbortSignal | undefined): Promise<boolean> {
  const { error } = await queryNode(
    node,
    ({ raft }, call) => raft.join({ leader_api_addr: node.nodes[0] as string }, call),
    { signal, nodeTimeoutMs: slowNodeTimeoutMs },
  );
  return error?.message.includes('failed to get raft challenge') === true;
}
