/**
 * Backups that precede a procedure, and that no schedule prunes. Schedules ignore a name with a dot before its date, such
 * as `before-2.7.2.vault-20260314T015900Z.snap`. A flag in the manifest would not stop a schedule that runs an earlier
 * release of this package.
 */
import type { VaultClient } from '../../client.ts';
import type { CeremonyCall } from '../../cluster/active-node.ts';
import { longWait, type ReportWait } from '../../cluster/long-wait.ts';
import { VaultError } from '../../core/errors.ts';
import type { SaveProgress } from '../snapshots/save-snapshot.ts';
import type { BackupManifest } from './backup-manifest.ts';
import type { BackupStore } from './backup-store.ts';
import { findGoodBackup } from './find-good-backup.ts';
import { takeBackup } from './take-backup.ts';

export interface KeptBackups {
  readonly vault: VaultClient;
  readonly store: BackupStore;
  /** What the backups precede, such as `rekey` or a version. */
  readonly before: string;
  readonly call: CeremonyCall;
}

export function takeKeptBackup(kept: KeptBackups): Promise<BackupManifest> {
  const { signal, timeoutMs = 0, onFailure } = kept.call;
  // The server writes the snapshot before it sends the first byte. A short `timeoutMs` does not lower the defaults.
  const limits = {
    leaderTimeoutMs: Math.max(timeoutMs, 60_000),
    idleTimeoutMs: Math.max(timeoutMs, 60_000),
    sinkTimeoutMs: Math.max(timeoutMs, 120_000),
  };
  return withPrefixedStore(kept, (store, report) => {
    const onProgress = ({ problem, transferredBytes }: SaveProgress): void => {
      if (problem === undefined) report(() => `${megabytes(transferredBytes)} downloaded`);
      else onFailure?.(new VaultError('NOT_CONVERGED', problem));
    };
    return takeBackup(kept.vault, store, { signal, ...limits, onProgress });
  });
}

/** Returns the newest one, after verifying it again. */
export function findKeptBackup(kept: KeptBackups, clusterId: string | undefined): Promise<BackupManifest> {
  const { signal } = kept.call;
  return withPrefixedStore(
    kept,
    async store => (await findGoodBackup(store, { clusterId, signal })).manifest,
  );
}

async function withPrefixedStore(
  { vault, store, before, call }: KeptBackups,
  work: (prefixed: BackupStore, report: ReportWait) => Promise<BackupManifest>,
): Promise<BackupManifest> {
  const prefix = `before-${before}.`;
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
