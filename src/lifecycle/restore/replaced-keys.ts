import {
  coreKeyRecords,
  isPast,
  leaderPrefix,
  type RecordSelection,
} from '../../seal/key-generation/key-records.ts';
import { nonVotersRecord } from './role-changes.ts';
import { isTableRecord } from './stored-tables.ts';

type Records = ReadonlyMap<string, Uint8Array>;

/** The keys that a restore may replace in storage while running nodes keep the previous ones in memory. */
export interface ReplacedKeys {
  /** The key with which the nodes authenticate each other. */
  readonly raftTls: boolean;
  /** The keyring of any namespace that has its own seal. */
  readonly namespaces: boolean;
  /** Whether the snapshot has such a namespace. */
  readonly hasNamespaceSeals: boolean;
}

const raftTlsRecord = 'core/raft/tls';

function isNamespaceKeyring(key: string): boolean {
  return /^namespaces\/[^/]+\/core\/keyring$/.test(key);
}

/** Returns a selection of the records that a restore compares. It keeps state, so it serves one snapshot. */
export function restoreKeyRecords(): RecordSelection {
  // The records of namespaces follow the secrets, which need not be read if there is no namespace.
  let lastPrefix = 'core/';
  return {
    includes: key =>
      coreKeyRecords.includes(key) ||
      key === raftTlsRecord ||
      key === nonVotersRecord ||
      isIdentityRecord(key) ||
      isNamespaceKeyring(key) ||
      isTableRecord(key),
    isComplete(key: string): boolean {
      if (key.startsWith('core/namespaces/')) lastPrefix = 'namespaces/';
      return isPast(lastPrefix, key);
    },
  };
}

/**
 * A key counts as replaced unless its encrypted record is the same in the snapshot and in the cluster.
 *
 * @param cluster - `undefined` if the cluster's records cannot be read.
 */
export function findReplacedKeys(snapshot: Records, cluster: Records | undefined): ReplacedKeys {
  // After an earlier restore, the cluster's records may not be the keys in memory either.
  const inMemory = cluster && !isRestoredSinceElection(cluster) ? cluster : undefined;
  const isReplaced = (key: string): boolean =>
    snapshot.has(key) && snapshot.get(key)?.toHex() !== inMemory?.get(key)?.toHex();
  const keyrings = [...snapshot.keys()].filter(isNamespaceKeyring);
  return {
    raftTls: isReplaced(raftTlsRecord),
    // The leader can still hold the keyring of a namespace that an earlier restore removed from storage.
    namespaces: keyrings.some(isReplaced),
    hasNamespaceSeals: keyrings.length > 0,
  };
}

/** Returns the UUIDs of the cluster's namespaces that have another keyring in the snapshot. */
export function namespacesWithOtherKeys(snapshot: Records, cluster: Records | undefined): readonly string[] {
  return [...snapshot]
    .filter(([key]) => isNamespaceKeyring(key) && cluster?.has(key))
    .filter(([key, record]) => record.toHex() !== cluster?.get(key)?.toHex())
    .map(([key]) => key.split('/')[1] as string);
}

/** A restore adds the record of the snapshot's leader to the current leader's, and only an election deletes it. */
export function isRestoredSinceElection(cluster: Records): boolean {
  return [...cluster.keys()].filter(key => key.startsWith(leaderPrefix)).length > 1;
}

export const clusterIdRecord = 'core/cluster/local/info';

/** Selects the records that a server writes once, which show whether two snapshots have the same origin. */
export function isIdentityRecord(key: string): boolean {
  return key === clusterIdRecord || key.startsWith('core/versions/');
}
