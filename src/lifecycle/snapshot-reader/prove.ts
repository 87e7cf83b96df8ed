import { VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import type { SnapshotEntry } from '../../raft/archive/state-entries.ts';
import { catchRecordError } from './errors.ts';
import { prefixOf } from './index-snapshot.ts';
import { decryptRecord } from './keyring.ts';
import type { Namespaces } from './namespaces.ts';
import type { RecordReader } from './record-reader.ts';
import type { ProveOptions, SnapshotProof, UnreadableRecords } from './snapshot-types.ts';
import { rootKeyRecord } from './unlock.ts';

/** The records that a server may store without encrypting them with its keyring. */
const outsideKeyring =
  /^core\/(?:seal-config|recovery-(?:config|key)|(?:initialize-)?lock|cluster\/local\/name|(?:unseal|recovery)-keys-backup)$/;

export async function prove(
  reader: RecordReader,
  namespaces: Namespaces,
  { onProgress }: ProveOptions,
): Promise<SnapshotProof> {
  const counts = { records: 0, opened: 0, outsideKeyring: 0 };
  const byName = new Map<string, UnreadableRecords>();
  for await (const entries of reader.scan('')) {
    for (const outcome of await Promise.all(entries.map(entry => tryRecord(entry, namespaces)))) {
      counts.records++;
      if (typeof outcome === 'string') counts[outcome]++;
      else byName.set(outcome.name, { ...outcome, records: (byName.get(outcome.name)?.records ?? 0) + 1 });
    }
    notify(onProgress, { done: counts.records, total: reader.index.records });
  }
  const unreadable = [...byName.values()];
  const shareSteps = [...namespaces.all.values()].flatMap(({ path, wrongShares }) =>
    wrongShares.map(
      holder => `${holder} is not a share of ${path || 'this snapshot'}: ask its holder for the right one`,
    ),
  );
  return {
    ok: unreadable.length === 0,
    ...counts,
    shut: unreadable,
    nextSteps: [...new Set(unreadable.map(stepFor)), ...shareSteps],
  };
}

async function tryRecord(
  { key, value }: SnapshotEntry,
  { all }: Namespaces,
): Promise<'opened' | 'outsideKeyring' | Omit<UnreadableRecords, 'records'>> {
  const prefix = prefixOf(key);
  const name = key.slice(prefix.length);
  const { path: namespace, keyring, parentKeyring } = all.get(prefix) ?? {};
  if (keyring === undefined)
    return {
      name: prefix,
      namespace,
      reason: namespace === undefined ? 'unlisted-namespace' : 'sealed-namespace',
    };
  // These two records were already decrypted to obtain the keyring.
  if (keyring !== parentKeyring && (name === rootKeyRecord || name === 'core/keyring')) return 'opened';
  const plain = await catchRecordError(() =>
    decryptRecord(name === 'core/seal-config' ? (parentKeyring ?? keyring) : keyring, key, value),
  );
  if (!(plain instanceof VaultError)) {
    plain.fill(0);
    return 'opened';
  }
  if (plain.code === 'SNAPSHOT_INVALID') return { name: key, namespace, reason: 'damaged' };
  return outsideKeyring.test(name) ? 'outsideKeyring' : { name: key, namespace, reason: 'unknown-layout' };
}

function stepFor({ reason, namespace }: UnreadableRecords): string {
  switch (reason) {
    case 'sealed-namespace':
      return `the namespace ${namespace} has a seal of its own: pass its shares in "namespaceShares"`;
    case 'unlisted-namespace':
      return 'some records belong to namespaces that no readable namespace lists: pass the shares of the sealed namespaces, which hide their children';
    case 'damaged':
      return 'some records are damaged, probably in the storage of the cluster too: see "shut", and keep earlier backups';
    case 'unknown-layout':
      return 'some records have an unknown layout: see "shut", and test this backup with restoreDrill';
  }
}
