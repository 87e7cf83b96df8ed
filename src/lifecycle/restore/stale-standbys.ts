import type { VaultClient } from '../../client.ts';
import { forwardsReads } from '../../cluster/forwards-reads.ts';
import type { SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import type { RaftServer } from '../../raft/routes.ts';

export const staleReason =
  'OpenBao standbys keep the policies, mounts and identities from before a restore in memory, so until then they can grant permissions that the snapshot does not';

/**
 * Returns the standbys that serve reads themselves. OpenBao does not reload their caches after a restore, and no response
 * shows what those hold. So a standby counts as stale unless it is seen to leave reads to the leader.
 */
export async function staleStandbys(
  vault: VaultClient,
  standbys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const forwards = await Promise.all(standbys.map(address => forwardsReads(vault, address, signal)));
  return standbys.filter((_, at) => forwards[at] !== true);
}

/**
 * Returns a step for the members that the client has no address of.
 *
 * @param members - `undefined` if the raft configuration cannot be read.
 */
export function unlistedStandbySteps(
  vault: VaultClient,
  members: readonly RaftServer[] | undefined,
  snapshot: SnapshotMeta,
): string[] {
  const known = vault.nodes.length;
  if ((members ?? snapshot.servers).length <= known) return [];
  const which =
    members === undefined
      ? `the snapshot lists ${snapshot.servers.length} nodes and the client has ${known}: if the cluster has other standbys,`
      : `the cluster has ${members.length} nodes (${members.map(({ node_id }) => node_id).join(', ')}) and the client has ${known}: find the other standbys, and`;
  return [`${which} restart and unseal them one at a time: ${staleReason}`];
}
