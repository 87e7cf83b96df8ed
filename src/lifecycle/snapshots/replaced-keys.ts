import { toHex } from '../../core/bytes.ts';
import { VaultError } from '../../core/errors.ts';
import { coreKeyRecords, isPast, type RecordSelection } from '../../seal/key-generation/key-records.ts';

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
    includes: key => coreKeyRecords.includes(key) || key === raftTlsRecord || isNamespaceKeyring(key),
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
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` without `force` if the leader would go on encrypting a
 *   namespace's writes with a keyring that the restore removes.
 */
export function checkReplacedKeys(
  snapshot: Records,
  cluster: Records | undefined,
  force: boolean,
): ReplacedKeys {
  const keyrings = [...snapshot.keys()].filter(isNamespaceKeyring);
  const differs = (key: string): boolean =>
    cluster === undefined || hexOf(snapshot.get(key)) !== hexOf(cluster.get(key));
  const replaced = keyrings.filter(key => cluster?.has(key) && differs(key));
  if (replaced.length > 0 && !force)
    throw new VaultError(
      'RESTORE_NOT_APPLIED',
      'restoreSnapshot: later writes to a namespace with its own seal could be lost; nothing was changed. ' +
        `The keys of the namespace with the UUID ${replaced.map(key => key.split('/')[1]).join(', ')} are not those of the snapshot, ` +
        'as after a rotation, and the leader would go on using them. Have the key shares ready, seal that namespace, and then set "force"',
    );
  return {
    raftTls: differs(raftTlsRecord),
    // The leader can still hold the keyring of a namespace that an earlier restore removed from storage.
    namespaces: keyrings.some(differs),
    hasNamespaceSeals: keyrings.length > 0,
  };
}

function hexOf(record: Uint8Array | undefined): string | undefined {
  return record && toHex(record);
}
