/** Reads, verifies and writes raft snapshots as plain bytes, without a server, files or the network. */
export type { ByteSource } from './byte-source.ts';
export type { Crc32 } from './crc32.ts';
export {
  type InspectSnapshotOptions,
  inspectSnapshot,
  type KeyCount,
  type PrefixCount,
  type SnapshotInspection,
  type SnapshotSeal,
} from './inspect-snapshot.ts';
export type {
  SnapshotMemberName,
  SnapshotProblem,
  SnapshotProblemFacts,
  TruncatedWithin,
} from './problem.ts';
export type { Sha256 } from './sha256.ts';
export { type SnapshotEntriesOptions, snapshotEntries } from './snapshot-entries.ts';
export type { SnapshotMeta, SnapshotServer } from './snapshot-meta.ts';
export { type SnapshotReadOptions, type SnapshotVerifier, snapshotVerifier } from './snapshot-verifier.ts';
export type { SnapshotEntry } from './state-entries.ts';
export {
  type BadSnapshot,
  type GoodSnapshot,
  SnapshotInvalidError,
  type SnapshotMember,
  type SnapshotVerdict,
  type VerdictFacts,
} from './verdict.ts';
export {
  type SnapshotReadProgress,
  type VerifySnapshotOptions,
  verifySnapshot,
} from './verify-snapshot.ts';
export { type VerifyingTransform, verifyThrough } from './verify-through.ts';
export { type SnapshotFlavor, type WriteSnapshotOptions, writeSnapshot } from './write-snapshot.ts';
