import type { VaultClient } from '../../client.ts';
import { notify } from '../../core/notify.ts';

export interface RestoreProgress {
  readonly phase: 'verify' | 'upload' | 'apply';
  /** The same as `transferredBytes`. */
  readonly done?: number;
  /** The same as `totalBytes`. */
  readonly total?: number | undefined;
  /** Of the archive. */
  readonly transferredBytes: number;
  /** In `upload` and `apply`, known from the verification. */
  readonly totalBytes: number | undefined;
  /** In `apply`: the nodes that have it. */
  readonly appliedNodes: readonly string[];
}

export interface RestoreSnapshotOptions {
  /**
   * Accepts a snapshot of other unseal shares or another seal. Afterwards those of the snapshot count. Keep the present ones
   * for the backups that were taken under them.
   */
  readonly force?: boolean | undefined;
  /** Accepts a snapshot of a newer server or of the other product. That can leave the cluster without an active node. */
  readonly allowVersionMismatch?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: RestoreProgress) => void) | undefined;
  /** With it the sealed sums are opened before the upload: the proof that these keys open this snapshot. */
  readonly unsealKey?: Uint8Array | undefined;
  /** Longest wait until every node has it. A node that is still behind then is reported as `away`. Default 120 000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Asked of every node in the end, until true: reads something that only the snapshot has. A failed request
   * counts as not yet. Give the client it gets another token where this one's is not in the snapshot.
   */
  readonly probe?: ((node: VaultClient) => Promise<boolean>) | undefined;
}

export function reportProgress(
  { onProgress }: RestoreSnapshotOptions,
  phase: RestoreProgress['phase'],
  done: number,
  total?: number,
  appliedNodes: readonly string[] = [],
): void {
  notify(onProgress, { phase, done, total, transferredBytes: done, totalBytes: total, appliedNodes });
}
