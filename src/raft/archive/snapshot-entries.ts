import { notify } from '../../core/notify.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { type ByteSource, chunksOf } from './byte-source.ts';
import { archiveReader } from './snapshot-verifier.ts';
import { type SnapshotEntry, stateReader } from './state-entries.ts';
import { type GoodSnapshot, SnapshotInvalidError } from './verdict.ts';
import { type VerifySnapshotOptions, verifyOptions } from './verify-snapshot.ts';

export interface SnapshotEntriesOptions extends VerifySnapshotOptions {
  /** Yields only the keys that begin with this prefix. */
  readonly prefix?: string | undefined;
  /**
   * A larger value makes the snapshot invalid. Default 64 MiB. By default, servers reject entries of more
   * than 1 MiB.
   */
  readonly maxValueBytes?: number | undefined;
}

export const entriesOptions: OptionTable<SnapshotEntriesOptions> = {
  prefix: 'value',
  maxValueBytes: 'value',
  ...verifyOptions,
};

/**
 * Yields the storage entries of a snapshot in the order of their keys, and returns the verdict at the end.
 *
 * In the archive, the entries come before the checksums that verify them. Act on them only after the loop has
 * finished, because it throws if the snapshot turns out to be damaged.
 *
 * @throws {@link SnapshotInvalidError} if the snapshot is damaged or incomplete.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 *
 * const entries = snapshotEntries(createReadStream('raft.snap'));
 * for await (const { key, value } of entries) console.log(key, value.length);
 * ```
 */
export async function* snapshotEntries(
  source: ByteSource,
  options: SnapshotEntriesOptions = {},
): AsyncGenerator<SnapshotEntry, GoodSnapshot, undefined> {
  const own = readOptions('snapshotEntries', options, entriesOptions, arguments[2]);
  const { signal, onProgress, prefix = '', maxValueBytes = 64 << 20 } = own;
  let ready: SnapshotEntry[] = [];
  const state = stateReader({
    maxValueBytes,
    wanted: key => key.startsWith(prefix),
    onRecord({ key, value }) {
      if (value !== undefined) ready.push({ key, value });
    },
  });
  const reader = archiveReader(own, state);
  for await (const chunk of chunksOf(source, { signal, where: 'snapshotEntries' })) {
    // A large chunk is processed in slices, so that its entries do not pile up in memory.
    for (let at = 0; at < chunk.length && !reader.stopped; at += stepBytes) {
      reader.write(chunk.subarray(at, at + stepBytes));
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
