import { nativeChecksums } from '#platform';
import { chunksOf } from '../../raft/archive/byte-source.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { type GoodSnapshot, SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import { readThrough } from '../../raft/archive/verify-snapshot.ts';
import type { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import type { SnapshotTime } from './snapshot-time.ts';

/**
 * Reads and verifies a whole snapshot.
 *
 * @throws {@link SnapshotInvalidError} unless it is intact.
 */
export async function verifySource(
  open: () => AsyncIterable<Uint8Array>,
  options: {
    readonly signal?: AbortSignal | undefined;
    readonly unsealKey?: Uint8Array | undefined;
    /** Is filled in while the snapshot is read. */
    readonly contents?: SnapshotContents;
    readonly onFile?: Parameters<typeof archiveReader>[2];
    readonly time?: SnapshotTime;
    readonly onProgress?: (archiveBytes: number) => void;
  },
): Promise<GoodSnapshot> {
  const { signal, unsealKey, contents, time, onFile, onProgress } = options;
  const where = 'verifySnapshot';
  const verdict = await readThrough(
    time === undefined ? open() : time.observe(chunksOf(open(), { signal, where })),
    archiveReader({ ...nativeChecksums, unsealKey }, contents, onFile),
    { signal, onProgress: ({ archiveBytes }) => onProgress?.(archiveBytes) },
    where,
  );
  if (!verdict.ok) throw new SnapshotInvalidError(verdict);
  return verdict;
}
