import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { RaftServer } from '../../raft/routes.ts';
import { findMember } from './find-member.ts';
import type { ReadStatus } from './seal-replay.ts';

/**
 * Returns the generated ID under which a node is a member already, or else the ID that the caller gave it. A sealed
 * node may be an empty successor of the member on its host, so only an unsealed one counts.
 */
export async function memberIdOf(
  node: ClusterNode,
  servers: readonly RaftServer[],
  readStatus: ReadStatus,
): Promise<string> {
  const id = findMember(node, servers)?.node_id ?? node.id;
  return id === node.id || (await readStatus()).sealed ? node.id : id;
}

/** A missing ID proves nothing about a node's data, because the caller may have passed the wrong one. */
export const unlistedNodeAdvice: string =
  'Leave its data alone until you know its node_id, which is in its configuration or environment, or else in the file node-id of its data directory. ' +
  'If the cluster lists that id at this server\'s address, run this again with it as "id". If not, see docs/reference/recovery-steps.md#an-unsealed-node-is-not-a-member';
