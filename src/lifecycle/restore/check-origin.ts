/** Finds out whether a snapshot is from the past of the cluster that it is about to replace. No key is needed. */

import type { VaultClient } from '../../client.ts';
import { queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { kmsAdvice } from '../../cluster/seal-health.ts';
import { withFailure } from '../../core/amend-error.ts';
import { tagError } from '../../core/error-tag.ts';
import { VaultError } from '../../core/errors.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { SnapshotMeta, SnapshotServer } from '../../raft/archive/snapshot-meta.ts';
import type { RaftServer } from '../../raft/routes.ts';
import type { ClusterState } from './read-cluster.ts';
import { clusterIdRecord, isIdentityRecord } from './replaced-keys.ts';

type Records = ReadonlyMap<string, Uint8Array>;
type Member = Pick<SnapshotServer, 'id' | 'address'>;

/** `own` means that nothing tells the snapshot from one of this cluster's past. */
export type Origin =
  | { readonly is: 'own' }
  | { readonly is: 'other'; readonly evidence: string }
  | { readonly is: 'unknown'; readonly failure?: VaultError | undefined };

interface Snapshot {
  readonly meta: SnapshotMeta;
  readonly records: Records;
  readonly takenAtMs: () => number | undefined;
}

/** The clocks of two successive leaders are assumed to differ by less than this. */
const maxClockSkewMs = 300_000;

export async function findOrigin(
  leader: VaultClient,
  snapshot: Snapshot,
  { records, meta, failure }: ClusterState,
  signal: AbortSignal | undefined,
): Promise<Origin> {
  if (records === undefined || meta === undefined) return { is: 'unknown', failure };
  // A cluster that was rebuilt, or restored from another's snapshot, has a new ID, so its own earlier backups can
  // count as another cluster's.
  const isRelated = haveCommonRecord(snapshot.records, records);
  if (!isRelated && snapshot.records.has(clusterIdRecord) && records.has(clusterIdRecord))
    return {
      is: 'other',
      evidence: `it has another cluster ID, and ${describeMembers(snapshot.meta.servers)}`,
    };
  // A restored copy has the ID and the keys of the original, but a raft history of its own.
  if (isOfOtherMachines(snapshot.meta, meta)) return otherMachines(snapshot.meta.servers, meta.servers);
  return isRelated ? await compareLeadership(leader, snapshot, meta, signal) : { is: 'unknown' };
}

/**
 * Throws `CLUSTER_MISMATCH` if there is evidence that the snapshot is another cluster's.
 *
 * @param current - The cluster's members, which are the only evidence if its storage cannot be read.
 */
export function expectNoOtherCluster(
  origin: Origin,
  { servers }: SnapshotMeta,
  current: readonly RaftServer[] = [],
): void {
  const members = current.map(({ node_id: id, address }) => ({ id, address }));
  if (origin.is === 'other') expectOwnSnapshot(origin, undefined);
  if (origin.is === 'unknown' && areDisjoint(servers, members)) {
    const why = origin.failure ? ` (${origin.failure.message})` : '';
    const evidence = `${otherMachines(servers, members).evidence}, and their data cannot be compared${why}`;
    expectOwnSnapshot({ is: 'other', evidence }, undefined);
  }
}

export function describeOtherCluster(evidence: string): string {
  return `the snapshot appears to be of another cluster: ${evidence}`;
}

/** Throws `CLUSTER_MISMATCH` unless the snapshot is the cluster's own. */
export function expectOwnSnapshot(origin: Origin, sealProblem: string | undefined): void {
  if (origin.is === 'own') return;
  const advice =
    'Nothing was changed. Check the snapshot and the address. To restore it anyway, set "rejectOtherCluster" to false';
  if (origin.is === 'other')
    throw tagError(
      new VaultError(
        'CLUSTER_MISMATCH',
        `restoreSnapshot: ${describeOtherCluster(origin.evidence)}. ${advice}`,
      ),
      'says-unchanged',
    );
  const { failure } = origin;
  const problem = failure
    ? withFailure('the comparison reads sys/storage/raft/snapshot and sys/leader', failure)
    : "its records cannot be compared with the cluster's";
  const outcome = sealProblem ? `${sealProblem}. Nothing was changed. ${kmsAdvice}` : `${problem}. ${advice}`;
  throw tagError(
    new VaultError(
      'CLUSTER_MISMATCH',
      `restoreSnapshot: it is unknown whether the snapshot is of this cluster: ${outcome}`,
      { cause: failure },
    ),
    'says-unchanged',
  );
}

/** Each encryption has a random nonce, so one equal ciphertext proves that both go back to the same initialization. */
function haveCommonRecord(snapshot: Records, cluster: Records): boolean {
  return [...snapshot].some(([key, record]) => {
    const isEncrypted = isIdentityRecord(key) || /^core\/(?:keyring|shamir-kek|recovery-key)$/.test(key);
    const current = isEncrypted ? cluster.get(key) : undefined;
    return current !== undefined && current.toHex() === record.toHex();
  });
}

/** Returns whether the two have no member in common, although the cluster cannot have replaced them all since. */
function isOfOtherMachines(snapshot: SnapshotMeta, cluster: SnapshotMeta): boolean {
  if (!areDisjoint(snapshot.servers, cluster.servers)) return false;
  // The leader would have been replaced too, which takes an election.
  if (cluster.term <= snapshot.term) return true;
  if (cluster.configurationIndex > snapshot.index) return false;
  // A peers.json changes the addresses without a raft entry, and sets the index of the configuration to 1.
  const keepsNodeId = snapshot.servers.some(({ id }) => cluster.servers.some(one => one.id === id));
  return cluster.configurationIndex > 1 || !keepsNodeId;
}

/**
 * Detects a copy with the same node IDs and addresses, as in Kubernetes. A snapshot from the time of the current leader
 * must have its term, and an index that it has reached. An earlier snapshot proves nothing, because a recovery can set
 * both back.
 */
async function compareLeadership(
  leader: VaultClient,
  { meta: { index, term }, takenAtMs }: Snapshot,
  cluster: SnapshotMeta,
  signal: AbortSignal | undefined,
): Promise<Origin> {
  if (term === cluster.term && index <= cluster.index) return { is: 'own' };
  const { response: status, error } = await queryNode(
    leader,
    (node, call) => node.sys.leader(addedCheck(call)),
    {
      signal,
      nodeTimeoutMs: slowNodeTimeoutMs,
    },
  );
  if (status === undefined) return { is: 'unknown', failure: error };
  const electedMs = Date.parse(status.active_time ?? '');
  // A standby reports the year 1.
  const ledForMs = electedMs > 0 ? (takenAtMs() ?? 0) - electedMs : Number.NEGATIVE_INFINITY;
  // The index of a snapshot can fall behind the committed one.
  const isAhead =
    term > cluster.term || index > Math.max(cluster.index, Number(status.raft_committed_index ?? 0));
  // Servers round the time of an archive to the nearest second.
  const isParallel = isAhead ? ledForMs > -1000 : term < cluster.term && ledForMs > maxClockSkewMs;
  if (!isParallel) return { is: 'own' };
  return {
    is: 'other',
    evidence: `it was taken while this cluster's leader was active, but its raft term ${term} and index ${index} are not that leader's, as with a restored copy`,
  };
}

function areDisjoint(some: readonly Member[], others: readonly Member[]): boolean {
  const isShared = ({ id, address }: Member): boolean =>
    others.some(other => other.id === id && other.address === address);
  return some.length > 0 && others.length > 0 && !some.some(isShared);
}

function otherMachines(
  snapshot: readonly Member[],
  cluster: readonly Member[],
): Extract<Origin, { is: 'other' }> {
  return {
    is: 'other',
    evidence: `it has ${describeMembers(snapshot)}, and this cluster has ${describeMembers(cluster)}`,
  };
}

function describeMembers(members: readonly Member[]): string {
  return `the members ${members.map(({ id, address }) => `${id}@${address}`).join(', ')}`;
}
