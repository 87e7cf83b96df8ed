import { concatBytes } from '../../core/bytes.ts';
import {
  type BackupManifest,
  isSelected,
  manifestName,
  newestFirst,
  parseManifest,
  snapshotOfManifest,
  timeInName,
} from './backup-manifest.ts';
import type { BackupStore } from './backup-store.ts';
import { expectFileError } from './store-errors.ts';

/** What there is in a store. Names that are not of backups are left out. */
export interface BackupList {
  /** Verified backups that are there, the newest first. */
  readonly backups: readonly BackupManifest[];
  /** Snapshots without a manifest: of another tool, of a killed run, or on their way. They do not count, and are never pruned. */
  readonly unverified: readonly string[];
  /** Manifests that say nothing here (damaged, or of a later version), or whose snapshot is gone. For a person to judge. */
  readonly broken: readonly string[];
}

/** All that a store has, for all clusters. */
export interface Inventory extends BackupList {
  readonly names: readonly string[];
  /** The valid manifests among `broken`: their snapshot is gone. */
  readonly orphans: readonly BackupManifest[];
  readonly unreadable: readonly UnreadableBackup[];
}

/** A backup whose manifest the store does not return, as when its KMS key is gone. Its cluster is unknown. */
export interface UnreadableBackup {
  readonly snapshot: string;
  readonly error: unknown;
  /** The store no longer lists it: another runner has pruned it, or a network folder was unmounted. */
  readonly vanished: boolean;
}

const mostManifestBytes = 64 << 10;

/** Lists the verified backups in a store, by their manifests. Errors of the store pass through. */
export async function listBackups(
  store: BackupStore,
  options: { readonly clusterId?: string | undefined } = {},
): Promise<BackupList> {
  const { backups, unverified, broken } = expectReadable(await readInventory(store));
  return { backups: backups.filter(manifest => isSelected(manifest, options.clusterId)), unverified, broken };
}

/** Reads every manifest. One unreadable file does not stop it, but an outage of the store does. */
export async function readInventory(store: BackupStore): Promise<Inventory> {
  const names = new Set(await store.list());
  const backups: BackupManifest[] = [];
  const orphans: BackupManifest[] = [];
  const broken: string[] = [];
  const unreadable: UnreadableBackup[] = [];
  for (const name of names) {
    const snapshot = snapshotOfManifest(name);
    if (snapshot === undefined) continue;
    const hasSnapshot = names.has(snapshot);
    try {
      const manifest = await readManifest(store, name);
      if (manifest?.snapshot === snapshot) (hasSnapshot ? backups : orphans).push(manifest);
      if (manifest?.snapshot !== snapshot || !hasSnapshot) broken.push(name);
    } catch (error) {
      expectFileError(error);
      if (hasSnapshot) unreadable.push({ snapshot, error, vanished: !(await store.list()).includes(name) });
      else broken.push(name);
    }
  }
  const unverified = [...names].filter(
    name => timeInName(name) !== undefined && !names.has(manifestName(name)),
  );
  return {
    names: [...names],
    backups: newestFirst(backups),
    unverified: unverified.sort(),
    broken: broken.sort(),
    orphans,
    unreadable,
  };
}

/** Throws the store's error if a manifest that is still there could not be read. */
export function expectReadable(inventory: Inventory): Inventory {
  const first = inventory.unreadable.find(({ vanished }) => !vanished);
  if (first !== undefined) throw first.error;
  return inventory;
}

async function readManifest(store: BackupStore, name: string): Promise<BackupManifest | undefined> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of store.read(name)) {
    bytes += piece.length;
    if (bytes > mostManifestBytes) return undefined;
    parts.push(piece);
  }
  return parseManifest(concatBytes(parts));
}
