import { notify } from '../../core/notify.ts';
import { type ByteSource, piecesOf } from './byte-source.ts';
import { type SnapshotReadOptions, type SnapshotVerifier, snapshotVerifier } from './snapshot-verifier.ts';
import type { SnapshotVerdict } from './verdict.ts';

/** How far the reading of an archive is. The total is not known before the end: servers do not tell it. */
export interface SnapshotReadProgress {
  /** The same as `archiveBytes`. */
  readonly done?: number;
  readonly archiveBytes: number;
  readonly unpackedBytes: number;
}

export interface VerifySnapshotOptions extends SnapshotReadOptions {
  readonly signal?: AbortSignal | undefined;
  /** Called after each piece of the source. */
  readonly onProgress?: ((progress: SnapshotReadProgress) => void) | undefined;
}

/**
 * Tells whether a raft snapshot is whole, and if not, every reason why. Reads it once, in flat memory.
 *
 * Checked are the gzip stream (its structure, CRC and length, and that nothing follows it), the tar (header
 * checksums, the four files once each, its end), meta.json, both sums, the size of state.bin and that
 * SHA256SUMS.sealed is there; with `unsealKey` also that it opens with it and holds the same sums. A damaged
 * archive is a verdict, not an error. Reading stops as soon as nothing more can be learnt.
 *
 * @throws {@link InvalidInputError} when the source gives no bytes, or an option cannot be what it should.
 * @throws {@link VaultError} `ABORTED` when `signal` fires. Errors of the source itself pass through untouched.
 */
export async function verifySnapshot(
  source: ByteSource,
  options: VerifySnapshotOptions = {},
): Promise<SnapshotVerdict> {
  return readThrough(source, snapshotVerifier(options), options, 'verifySnapshot');
}

/** Feeds a verifier from a source. */
export async function readThrough(
  source: ByteSource,
  verifier: SnapshotVerifier,
  options: VerifySnapshotOptions,
  where: string,
): Promise<SnapshotVerdict> {
  const { signal, onProgress } = options;
  for await (const piece of piecesOf(source, { signal, where })) {
    verifier.write(piece);
    notify(onProgress, {
      done: verifier.archiveBytes,
      archiveBytes: verifier.archiveBytes,
      unpackedBytes: verifier.unpackedBytes,
    });
    if (verifier.stopped) break;
  }
  return verifier.finish();
}
