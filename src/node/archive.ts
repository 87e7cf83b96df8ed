/**
 * The Node entry point of `./raft/archive`. It has the same exports, but uses Node's native checksums by
 * default. The portable entry point cannot import them from `#platform`, because a browser that loads it
 * without a bundler cannot resolve that import.
 */

import { readOptions, rejectExtra } from '../core/options/read-options.ts';
import type { OptionTable } from '../core/options/table.ts';
import * as portable from '../raft/archive/index.ts';
import { inspectOptions } from '../raft/archive/inspect-snapshot.ts';
import { entriesOptions } from '../raft/archive/snapshot-entries.ts';
import { verifierOptions } from '../raft/archive/snapshot-verifier.ts';
import { verifyOptions } from '../raft/archive/verify-snapshot.ts';
import { writeArchive } from '../raft/archive/write-snapshot.ts';
import { nativeChecksums } from './platform.ts';

// The functions below override the exports of the same name.
export * from '../raft/archive/index.ts';

export const verifySnapshot: typeof portable.verifySnapshot = async (source, options = {}, extra?: unknown) =>
  await portable.verifySnapshot(source, withNativeChecksums('verifySnapshot', options, verifyOptions, extra));

export const inspectSnapshot: typeof portable.inspectSnapshot = async (
  source,
  options = {},
  extra?: unknown,
) =>
  await portable.inspectSnapshot(
    source,
    withNativeChecksums('inspectSnapshot', options, inspectOptions, extra),
  );

export const snapshotEntries: typeof portable.snapshotEntries = (source, options = {}, extra?: unknown) =>
  portable.snapshotEntries(source, withNativeChecksums('snapshotEntries', options, entriesOptions, extra));

export const snapshotVerifier: typeof portable.snapshotVerifier = (options = {}, extra?: unknown) =>
  portable.snapshotVerifier(withNativeChecksums('snapshotVerifier', options, verifierOptions, extra));

export const verifyThrough: typeof portable.verifyThrough = (options = {}, extra?: unknown) =>
  portable.verifyThrough(withNativeChecksums('verifyThrough', options, verifierOptions, extra));

export const writeSnapshot: typeof portable.writeSnapshot = (options, extra?: unknown) => {
  rejectExtra('writeSnapshot', extra);
  return writeArchive(options, nativeChecksums.hasher);
};

function withNativeChecksums<Options extends portable.SnapshotReadOptions>(
  where: string,
  given: Options,
  table: NoInfer<OptionTable<Options>>,
  extra: unknown,
): Options {
  const options = readOptions(where, given, table, extra);
  const { hasher = nativeChecksums.hasher, crc32 = nativeChecksums.crc32 } = options;
  return { ...options, hasher, crc32 };
}
