import { longWait, type ReportWait } from '../../cluster/long-wait.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { BackupManifest } from '../backups/backup-manifest.ts';
import type { BackupStore } from '../backups/backup-store.ts';
import { findGoodBackup } from '../backups/find-good-backup.ts';
import { takeBackup } from '../backups/take-backup.ts';
import type { SaveProgress } from '../snapshots/save-snapshot.ts';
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
  const { signal, timeoutMs, onFailure } = run.call;
  // The server writes the snapshot before it sends the first byte. A short `timeoutMs` does not lower the defaults.
  const limits = {
    leaderTimeoutMs: Math.max(timeoutMs, 60_000),
    idleTimeoutMs: Math.max(timeoutMs, 60_000),
    sinkTimeoutMs: Math.max(timeoutMs, 120_000),
  };
  return withPrefixedStore(run, (store, report) => {
    const onProgress = ({ problem, transferredBytes }: SaveProgress): void => {
      if (problem === undefined) report(() => `${megabytes(transferredBytes)} downloaded`);
      else onFailure?.(new VaultError('NOT_CONVERGED', problem));
    };
    return takeBackup(run.vault, store, { signal, ...limits, onProgress });
  });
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
  { vault, call, plan: { backup: store, to = 'restart' } }: UpgradeRun,
  work: (prefixed: BackupStore, report: ReportWait) => Promise<BackupManifest>,
): Promise<BackupManifest | undefined> {
  if (store === undefined) return undefined;
  const prefix = `before-${to.replace('+', '-')}.`;
  const report = longWait(vault.clock, call.onFailure);
  const prefixed: BackupStore = {
    list: async () =>
      (await store.list()).filter(name => name.startsWith(prefix)).map(name => name.slice(prefix.length)),
    put: name => store.put(prefix + name),
    async *read(name) {
      let bytes = 0;
      for await (const chunk of store.read(prefix + name)) {
        bytes += chunk.length;
        report(() => `${megabytes(bytes)} verified`);
        yield chunk;
      }
    },
    delete: name => store.delete(prefix + name),
  };
  const manifest = await work(prefixed, report);
  return { ...manifest, snapshot: prefix + manifest.snapshot };
}

function megabytes(bytes: number): string {
  return `${Math.round(bytes / 1e6)} MB`;
}
