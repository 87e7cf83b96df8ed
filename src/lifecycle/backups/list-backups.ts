import { concatBytes } from '../../core/bytes.ts';
import { isVaultError } from '../../core/errors.ts';
import {
  type BackupManifest,
  manifestName,
  parseManifest,
  snapshotOfManifest,
  timeInName,
} from './backup-manifest.ts';
import { newestFirst } from './backup-retention.ts';
import type { BackupStore } from './backup-store.ts';

/** What there is in a store. Names that are not of backups are left out. */
export interface BackupList {
  /** Verified backups that are there, the newest first. */
  readonly backups: readonly BackupManifest[];
  /** Snapshots without a manifest: never verified, or on their way. They do not count. */
  readonly unverified: readonly string[];
  /** Manifests that say nothing here (damaged, or of a later version), or whose snapshot is gone. For a person to judge. */
  readonly broken: readonly string[];
}

const mostManifestBytes = 64 << 10;

/** Lists the verified backups in a store, by their manifests. Errors of the store pass through. */
export async function listBackups(
  store: BackupStore,
  options: { readonly clusterId?: string | undefined } = {},
): Promise<BackupList> {
  return await readList(store, options.clusterId, ({ error }) => {
    throw error;
  });
}

/** A backup whose manifest the store does not return, as when its KMS key is gone. Its cluster is unknown. */
export interface UnreadableBackup {
  readonly snapshot: string;
  readonly error: unknown;
}

/** For work that one such backup must not stop. An error that may pass by itself is still thrown. */
export async function listReadableBackups(
  store: BackupStore,
  clusterId: string | undefined,
): Promise<{ backups: readonly BackupManifest[]; unreadable: readonly UnreadableBackup[] }> {
  const unreadable: UnreadableBackup[] = [];
  const { backups } = await readList(store, clusterId, ({ snapshot, error }) => {
    if (isVaultError(error) && (error.retryable || error.code === 'ABORTED')) throw error;
    unreadable.push({ snapshot, error });
  });
  return { backups, unreadable };
}

async function readList(
  store: BackupStore,
  clusterId: string | undefined,
  onUnreadable: (backup: UnreadableBackup) => void,
): Promise<BackupList> {
  const names = new Set(await store.list());
  const backups: BackupManifest[] = [];
  const broken: string[] = [];
  for (const name of names) {
    const snapshot = snapshotOfManifest(name);
    if (snapshot === undefined) continue;
    let manifest: BackupManifest | undefined;
    try {
      manifest = names.has(snapshot) ? await readManifest(store, name) : undefined;
    } catch (error) {
      // If it is gone, another runner has pruned it since the names were read.
      if ((await store.list()).includes(name)) onUnreadable({ snapshot, error });
      names.delete(name);
      names.delete(snapshot);
      continue;
    }
    if (manifest?.snapshot === snapshot) backups.push(manifest);
    else broken.push(name);
  }
  const own =
    clusterId === undefined ? backups : backups.filter(manifest => manifest.clusterId === clusterId);
  const unverified = [...names]
    .filter(name => timeInName(name) !== undefined && !names.has(manifestName(name)))
    .sort();
  return { backups: newestFirst(own), unverified, broken: broken.sort() };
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
