/**
 * The Node entry point of `./raft/archive`. It has the same exports, but uses Node's native checksums by
 * default. The portable entry point cannot import them from `#platform`, because a browser that loads it
 * without a bundler cannot resolve that import.
 */

import { propertiesOf } from '../core/properties-of.ts';
import * as portable from '../raft/archive/index.ts';
import { writeArchive } from '../raft/archive/write-snapshot.ts';
import { nativeChecksums } from './platform.ts';

// The functions below override the exports of the same name.
export * from '../raft/archive/index.ts';

export const verifySnapshot: typeof portable.verifySnapshot = async (source, options = {}) =>
  await portable.verifySnapshot(source, withNativeChecksums(options));

export const inspectSnapshot: typeof portable.inspectSnapshot = async (source, options = {}) =>
  await portable.inspectSnapshot(source, withNativeChecksums(options));

export const snapshotEntries: typeof portable.snapshotEntries = (source, options = {}) =>
  portable.snapshotEntries(source, withNativeChecksums(options));

export const snapshotVerifier: typeof portable.snapshotVerifier = (options = {}) =>
  portable.snapshotVerifier(withNativeChecksums(options));

export const verifyThrough: typeof portable.verifyThrough = (options = {}) =>
  portable.verifyThrough(withNativeChecksums(options));

export const writeSnapshot: typeof portable.writeSnapshot = options =>
  writeArchive(options, nativeChecksums.hasher);

function withNativeChecksums<Options extends portable.SnapshotReadOptions>(options: Options): Options {
  const { hasher = nativeChecksums.hasher, crc32 = nativeChecksums.crc32 } = options;
  // A spread would drop inherited options, such as an `expectedSha256` that is a getter of a class.
  return new Proxy({} as Options, {
    get: (_, name) => (name === 'hasher' ? hasher : name === 'crc32' ? crc32 : propertiesOf(options)[name]),
  });
}
