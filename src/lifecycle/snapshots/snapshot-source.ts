import { nativeSums } from '#platform';
import { InvalidInputError } from '../../core/errors.ts';
import { piecesOf } from '../../raft/archive/byte-source.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { type GoodSnapshot, SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import { readThrough } from '../../raft/archive/verify-snapshot.ts';
import type { SnapshotContents } from './snapshot-contents.ts';
import type { SnapshotTime } from './snapshot-time.ts';

/**
 * A snapshot that can be read more than once: bytes, or a function that opens it anew. For a file there is
 * `fileSource`, for a stream that comes once `spool`, both in `./node`.
 */
export type SnapshotSource = Uint8Array | (() => AsyncIterable<Uint8Array>);

const pieceBytes = 1 << 18;

/** The function that opens a source. @throws {@link InvalidInputError} for a stream, which comes only once. */
export function openerOf(source: SnapshotSource): () => AsyncIterable<Uint8Array> {
  if (typeof source === 'function') return source;
  if (!(source instanceof Uint8Array)) {
    throw new InvalidInputError(
      'source',
      'must be bytes, or a function that opens the snapshot anew each time (it is read twice); for a stream there is spool()',
    );
  }
  return async function* pieces() {
    for (let at = 0; at < source.length; at += pieceBytes) yield source.subarray(at, at + pieceBytes);
  };
}

/** Reads a source to its end. @throws {@link SnapshotInvalidError} unless it is whole. */
export async function verifySource(
  open: () => AsyncIterable<Uint8Array>,
  options: {
    readonly signal?: AbortSignal | undefined;
    readonly unsealKey?: Uint8Array | undefined;
    /** Is filled on the way. */
    readonly contents?: SnapshotContents;
    readonly time?: SnapshotTime;
    readonly onProgress?: (archiveBytes: number) => void;
  },
): Promise<GoodSnapshot> {
  const { signal, unsealKey, contents, time, onProgress } = options;
  const where = 'verifySnapshot';
  const verdict = await readThrough(
    time === undefined ? open() : time.observe(piecesOf(open(), { signal, where })),
    archiveReader({ ...nativeSums, unsealKey }, contents),
    { signal, onProgress: ({ archiveBytes }) => onProgress?.(archiveBytes) },
    where,
  );
  if (!verdict.ok) throw new SnapshotInvalidError(verdict);
  return verdict;
}
