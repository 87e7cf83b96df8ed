import { notify } from '../../core/notify.ts';
import { type ByteSource, piecesOf } from './byte-source.ts';
import { archiveReader } from './snapshot-verifier.ts';
import { type SnapshotEntry, stateReader } from './state-entries.ts';
import { type GoodSnapshot, SnapshotInvalidError } from './verdict.ts';
import type { VerifySnapshotOptions } from './verify-snapshot.ts';

export interface SnapshotEntriesOptions extends VerifySnapshotOptions {
  /** Leaves out every other key. */
  readonly prefix?: string | undefined;
  /** A larger value makes the snapshot a bad one. 64 MiB unless given; servers refuse entries past 1 MiB by default. */
  readonly maxValueBytes?: number | undefined;
}

/**
 * Gives the storage records of a snapshot, in the order of their keys, and at the end the verdict.
 *
 * Records come before the sums that prove them, so use what they say only once the loop has ended: it throws
 * where the snapshot turns out not to be whole.
 *
 * @throws {@link SnapshotInvalidError} when the snapshot is not whole.
 */
export async function* snapshotEntries(
  source: ByteSource,
  options: SnapshotEntriesOptions = {},
): AsyncGenerator<SnapshotEntry, GoodSnapshot, undefined> {
  const { signal, onProgress, prefix = '', maxValueBytes = 64 << 20 } = options;
  let ready: SnapshotEntry[] = [];
  const state = stateReader({
    maxValueBytes,
    wanted: key => key.startsWith(prefix),
    onRecord({ key, value }) {
      if (value !== undefined) ready.push({ key, value });
    },
  });
  const reader = archiveReader(options, state);
  for await (const piece of piecesOf(source, { signal, where: 'snapshotEntries' })) {
    // in steps, so that one large piece does not become one large list
    for (let at = 0; at < piece.length && !reader.stopped; at += stepBytes) {
      reader.write(piece.subarray(at, at + stepBytes));
      const some = ready;
      ready = [];
      yield* some;
    }
    notify(onProgress, {
      done: reader.archiveBytes,
      archiveBytes: reader.archiveBytes,
      unpackedBytes: reader.unpackedBytes,
    });
    if (reader.stopped) break;
  }
  const verdict = await reader.finish();
  if (!verdict.ok) throw new SnapshotInvalidError(verdict);
  return verdict;
}

const stepBytes = 64 << 10;
