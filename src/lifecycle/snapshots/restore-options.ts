import type { VaultClient } from '../../client.ts';
import { notify } from '../../core/notify.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';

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
   * for the backups that were taken under them. Also accepts a snapshot that will or may seal every node because of a keyring
   * rotation, and one of Vault 1.x on OpenBao.
   */
  readonly force?: boolean | undefined;
  /** Accepts a snapshot of a newer server or of the other product. That can leave the cluster without an active node. */
  readonly allowVersionMismatch?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: RestoreProgress) => void) | undefined;
  /** With it the sealed sums are opened before the upload: the proof that these keys open this snapshot. */
  readonly unsealKey?: Uint8Array | undefined;
  /**
   * The cluster's key shares, or its recovery shares. With them, the standbys of OpenBao are sealed and unsealed one at a time,
   * so that they drop their state from before the restore; otherwise they are reported as `stale`. They are rehearsed before
   * the upload, and used only if the snapshot has the same shares and the cluster can spare a node.
   */
  readonly shares?: ShareSource | undefined;
  /** Longest wait until every node has it. A node that is still behind then is reported as `away`. Default 120 000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Asked of every node that is `applied` in the end, until true: reads something that only the snapshot has. A failed request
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
