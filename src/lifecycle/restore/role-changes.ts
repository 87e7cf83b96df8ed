import type { RaftServer } from '../../raft/routes.ts';
import { jsonOf } from '../../seal/key-generation/key-records.ts';

type Records = ReadonlyMap<string, Uint8Array>;

/** OpenBao's permanent non-voters, as the keys of an unencrypted JSON object. A restore replaces it. */
export const nonVotersRecord = 'autopilot/non-voters';

/** The IDs of the members whose role autopilot changes after a restore. */
export interface RoleChanges {
  readonly demoted: readonly string[];
  readonly promoted: readonly string[];
}

/**
 * Compares the permanent non-voters of a snapshot with the cluster's members. Only the cluster's own list tells a
 * permanent non-voter from a new node that awaits its promotion. Each source stands in if the other cannot be read.
 */
export function findRoleChanges(
  snapshot: Records,
  cluster: Records | undefined,
  members: readonly RaftServer[] | undefined,
): RoleChanges {
  const memberOf = (id: string): RaftServer | undefined => members?.find(({ node_id }) => node_id === id);
  const after = nonVoters(snapshot);
  const before = cluster
    ? nonVoters(cluster)
    : (members ?? []).filter(({ voter }) => !voter).map(({ node_id }) => node_id);
  return {
    demoted: after.filter(id => (members ? memberOf(id)?.voter : !before.includes(id))),
    promoted: before.filter(id => !after.includes(id) && (members === undefined || memberOf(id))),
  };
}

function nonVoters(records: Records): string[] {
  return Object.keys(jsonOf(records.get(nonVotersRecord)));
}
