import { isVaultError } from '../../core/errors.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { BackupManifest } from '../backups/backup-manifest.ts';
import type { BackupStore } from '../backups/backup-store.ts';
import { findGoodBackup } from '../backups/find-good-backup.ts';
import { takeBackup } from '../backups/take-backup.ts';
import type { UpgradeRun } from './upgrade-run.ts';

/** Throws if the store cannot be listed or opened for writing. It stores nothing. */
export async function checkStore({ vault, plan: { backup: store }, call }: UpgradeRun): Promise<void> {
  if (store === undefined) return;
  const check = async (): Promise<void> => {
    await store.list();
    const writing = await store.put(`write-check.${Math.round(vault.clock.nowMs())}`).open();
    await writing.discard(undefined);
  };
  // A store that hangs is left to the backup, which has time limits of its own.
  await waitAtMost(call.timeoutMs, check(), call);
}

/** Takes and verifies a backup that no schedule prunes. */
export function takeRollbackBackup(run: UpgradeRun): Promise<BackupManifest | undefined> {
  return withPrefixedStore(run, store => takeBackup(run.vault, store, { signal: run.call.signal }));
}

/** Returns the newest backup that an earlier run of this upgrade took, after verifying it again. */
export async function findRollbackBackup(
  run: UpgradeRun,
  clusterId: string | undefined,
): Promise<BackupManifest | undefined> {
  try {
    return await withPrefixedStore(
      run,
      async store => (await findGoodBackup(store, { clusterId, signal: run.call.signal })).manifest,
    );
  } catch (error) {
    if (isVaultError(error, 'SNAPSHOT_INVALID')) return undefined;
    throw error;
  }
}

/**
 * Runs `work` on a view of the store that adds a prefix to each name. Schedules ignore a name with a dot
 * before its date, such as `before-2.7.2.vault-20260314T015900Z.snap`. A flag in the manifest would not stop
 * a schedule that runs an earlier release of this package from pruning it.
 */
async function withPrefixedStore(
  { plan: { backup: store, to = 'restart' } }: UpgradeRun,
  work: (prefixed: BackupStore) => Promise<BackupManifest>,
): Promise<BackupManifest | undefined> {
  if (store === undefined) return undefined;
  const prefix = `before-${to.replace('+', '-')}.`;
  const manifest = await work({
    list: async () =>
      (await store.list()).filter(name => name.startsWith(prefix)).map(name => name.slice(prefix.length)),
    put: name => store.put(prefix + name),
    read: name => store.read(prefix + name),
    delete: name => store.delete(prefix + name),
  });
  return { ...manifest, snapshot: prefix + manifest.snapshot };
}
