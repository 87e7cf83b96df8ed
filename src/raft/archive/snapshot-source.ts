import { InvalidInputError } from '../../core/errors.ts';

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
