import type { SaveProgress } from '../snapshots/save-snapshot.ts';
import type { BackupLeasePlan } from './backup-lease.ts';
import type { BackupManifest } from './backup-manifest.ts';
import type { BackupRetention } from './backup-retention.ts';
import type { BackupStore } from './backup-store.ts';
import type { BackupTimes } from './backup-times.ts';

export type BackupPlan = BackupTimes & {
  readonly store: BackupStore;
  /** Each backup is put off by up to so much, by chance, so that many clusters do not begin at once. Default 0. */
  readonly jitterMs?: number | undefined;
  /** Which backups are kept. Default: all. */
  readonly keep?: BackupRetention | undefined;
  /** Needed as soon as more than one process runs this schedule: only one of them takes each backup. */
  readonly lease?: BackupLeasePlan | undefined;
  /** Names begin with it. The schedule counts and prunes only backups with this prefix. Default `vault`. */
  readonly prefix?: string | undefined;
  /** Reads each snapshot back from the store before it counts as a backup. Default true. */
  readonly readBack?: boolean | undefined;
};

export interface BackupScheduleOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: BackupEvent) => void) | undefined;
  readonly onProgress?: ((progress: SaveProgress) => void) | undefined;
}

export type BackupEvent = { readonly at?: Date } & (
  | { readonly type: 'planned'; readonly atMs: number }
  /** `overdueMs`: how long after it was due; large after a downtime. */
  | { readonly type: 'started'; readonly overdueMs: number }
  | { readonly type: 'saved'; readonly manifest: BackupManifest }
  /** The result of a pruning. `names` is empty when there is only `leftAlone` to report. */
  | {
      readonly type: 'removed';
      readonly names: readonly string[];
      /**
       * Files that stay because nothing proves that they are backups of this source: those without a valid manifest, and
       * backups of a restored copy under the same prefix. A schedule reports each name once.
       */
      readonly leftAlone?: readonly string[];
    }
  /** Another runner holds the lease. */
  | { readonly type: 'left-to-another'; readonly retryInMs: number }
  | {
      readonly type: 'failed';
      readonly code: string;
      readonly message: string;
      readonly retryInMs: number;
      /** Of the newest verified backup; `undefined` when there is none. */
      readonly ageMs: number | undefined;
    }
);

/** A schedule that runs. Ends with `close`, `await using`, or its signal. */
export interface BackupSchedule extends AsyncDisposable {
  /** What happens from now on. */
  readonly events: AsyncIterable<BackupEvent>;
  /** The newest verified backup of this cluster that is known. */
  readonly newest: BackupManifest | undefined;
  /** Age of {@link newest}; give it to `watchCluster` as `snapshotAgeMs`. `undefined` until there is one. */
  ageMs(): number | undefined;
  /** Takes a backup now, or after the one that is running. @throws what failed; `SNAPSHOT_NOT_TAKEN` when another runner holds the lease. */
  runNow(): Promise<BackupManifest>;
  /** Stops the schedule: aborts a backup that is running, leaves nothing half-done, and releases the lease. */
  close?(): Promise<void>;
  /** The same as `close`. */
  stop(): Promise<void>;
}
