import { isVaultError } from '../../core/errors.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { BackupManifest } from '../backups/backup-manifest.ts';
import { findKeptBackup, type KeptBackups, takeKeptBackup } from '../backups/kept-backup.ts';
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

export async function takeRollbackBackup(run: UpgradeRun): Promise<BackupManifest | undefined> {
  const kept = keptBackupsOf(run);
  return kept && (await takeKeptBackup(kept));
}

/** Returns the newest backup that an earlier run of this upgrade took, after verifying it again. */
export async function findRollbackBackup(
  run: UpgradeRun,
  clusterId: string | undefined,
): Promise<BackupManifest | undefined> {
  const kept = keptBackupsOf(run);
  try {
    return kept && (await findKeptBackup(kept, clusterId));
  } catch (error) {
    if (isVaultError(error, 'SNAPSHOT_INVALID')) return undefined;
    throw error;
  }
}

function keptBackupsOf({
  vault,
  call,
  plan: { backup, to = 'restart' },
}: UpgradeRun): KeptBackups | undefined {
  return backup && { vault, call, store: backup, before: to.replace('+', '-') };
}
