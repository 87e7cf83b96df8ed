import { nativeChecksums } from '#platform';
import { InvalidInputError } from '../../core/errors.ts';
import { chunksOf } from '../../raft/archive/byte-source.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { type GoodSnapshot, SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import { readThrough } from '../../raft/archive/verify-snapshot.ts';
import type { SnapshotContents } from './snapshot-contents.ts';
import type { SnapshotTime } from './snapshot-time.ts';

/**
 * A snapshot that can be read more than once: its bytes, or a function that opens a new stream on each call.
 * Use `fileSource` for a file, and `spool` for a stream that can be read only once. Both are in `./node`.
 */
export type SnapshotSource = Uint8Array | (() => AsyncIterable<Uint8Array>);

const chunkBytes = 1 << 18;

/**
 * Returns a function that opens the source.
 *
 * @throws {@link InvalidInputError} for a stream, which can be read only once.
 */
export function openerOf(source: SnapshotSource): () => AsyncIterable<Uint8Array> {
  if (typeof source === 'function') return source;
  if (!(source instanceof Uint8Array)) {
    throw new InvalidInputError(
      'source',
      'must be bytes, or a function that opens the snapshot again on each call (it is read twice); for a file, use fileSource(path); for a stream, use spool()',
    );
  }
  return async function* pieces() {
    for (let at = 0; at < source.length; at += chunkBytes) yield source.subarray(at, at + chunkBytes);
  };
}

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
    readonly time?: SnapshotTime;
    readonly onProgress?: (archiveBytes: number) => void;
  },
): Promise<GoodSnapshot> {
  const { signal, unsealKey, contents, time, onProgress } = options;
  const where = 'verifySnapshot';
  const verdict = await readThrough(
    time === undefined ? open() : time.observe(chunksOf(open(), { signal, where })),
    archiveReader({ ...nativeChecksums, unsealKey }, contents),
    { signal, onProgress: ({ archiveBytes }) => onProgress?.(archiveBytes) },
    where,
  );
  if (!verdict.ok) throw new SnapshotInvalidError(verdict);
  return verdict;
}
