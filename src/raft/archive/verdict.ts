import { VaultError } from '../../core/errors.ts';
import type { SnapshotMemberName, SnapshotProblem } from './problem.ts';
import type { SnapshotMeta } from './snapshot-meta.ts';

/** One file as it was found in the archive. */
export interface SnapshotMember {
  readonly name: SnapshotMemberName;
  readonly bytes: number;
  /** The SHA-256 of the file in lower-case hex. */
  readonly sha256: string;
}

/** The fields that valid and invalid snapshots have in common. */
export interface VerdictFacts {
  /** The number of bytes read from the compressed archive. */
  readonly archiveBytes: number;
  /** The number of bytes after decompression. */
  readonly unpackedBytes: number;
  /** The four files in the order found. */
  readonly members: readonly SnapshotMember[];
  /** False when all data is in stored blocks, as OpenBao from 2.6 on writes its archives. */
  readonly compressed: boolean;
  /**
   * The state of SHA256SUMS.sealed. `opened` is cryptographic proof that the given unseal key decrypts this
   * snapshot. `unopened` means that no key was given.
   */
  readonly sealedSums: 'absent' | 'unopened' | 'opened' | 'refused';
}

/** An intact snapshot: every byte is accounted for, and every checksum matches. */
export interface GoodSnapshot extends VerdictFacts {
  readonly ok: true;
  readonly problems: readonly [];
  readonly meta: SnapshotMeta;
  /** The SHA-256 of the entire archive in lower-case hex. */
  readonly sha256: string;
  /**
   * False if the four files are in a different order than servers write them, which means that something has
   * repacked the archive. It is still valid, because it can be restored and every byte is verified.
   */
  readonly usualOrder: boolean;
}

/** A snapshot that must not be relied on, with all problems that were found. */
export interface BadSnapshot extends VerdictFacts {
  readonly ok: false;
  readonly problems: readonly [SnapshotProblem, ...SnapshotProblem[]];
  /** Set if meta.json could be parsed. It may itself be the damaged part. */
  readonly meta: SnapshotMeta | undefined;
  /** Set if the archive was read to its end. */
  readonly sha256: string | undefined;
}

export type SnapshotVerdict = GoodSnapshot | BadSnapshot;

/** A snapshot failed verification. `verdict` lists all problems. */
export class SnapshotInvalidError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'SnapshotInvalidError';
  override readonly name: string = 'SnapshotInvalidError';
  readonly verdict: BadSnapshot;

  constructor(verdict: BadSnapshot, where = 'snapshot') {
    const more = verdict.problems.length - 1;
    super(
      'SNAPSHOT_INVALID',
      `${where}: ${verdict.problems[0].message}${more > 0 ? ` (and ${more} more)` : ''}`,
    );
    this.verdict = verdict;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), problems: this.verdict.problems };
  }
}
