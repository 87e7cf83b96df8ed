import { nativeChecksums } from '#platform';
import { type Sha256, sha256 } from '../../raft/archive/sha256.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { blockIndexer, type StateBlock } from '../../raft/archive/state-blocks.ts';
import { type GoodSnapshot, SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import { readThrough, type VerifySnapshotOptions } from '../../raft/archive/verify-snapshot.ts';
import { where } from './errors.ts';

/** What the first pass over a snapshot retains. That pass needs no key, and decrypts nothing. */
export interface SnapshotIndex {
  readonly open: () => AsyncIterable<Uint8Array>;
  readonly verdict: GoodSnapshot;
  /** Rounded down to the second. */
  readonly takenAtMs: number;
  readonly checksums: Uint8Array;
  readonly sealedChecksums: Uint8Array;
  readonly records: number;
  readonly blocks: readonly StateBlock[];
  /**
   * The key records, mount tables and child namespaces, by namespace prefix and then by the rest of their
   * name.
   */
  readonly core: ReadonlyMap<string, ReadonlyMap<string, Uint8Array>>;
  /**
   * The KV v2 records that are needed to read records that precede them in the file. Caching them saves one
   * pass.
   */
  readonly prefetched: ReadonlyMap<string, Uint8Array>;
}

const coreRecord =
  /^(?:namespaces\/[^/]+\/)?core\/(?:keyring|hsm|shamir-kek|seal-config|recovery-(?:key|config)|(?:local-)?(?:mounts|auth)|namespaces)(?:\/|$)/;
const prefetchedRecord =
  /^(?:namespaces\/[^/]+\/)?logical\/[^/]+\/[^/]{36}\/(?:salt|policy\/metadata|upgrading)$/;
/** The prefetched records are limited in size, because KV v1 secrets can have matching names too. */
const maxPrefetchedBytes = 4 << 20;

const hasher = (): Sha256 => (nativeChecksums.hasher ?? sha256)();

export function sha256Hex(bytes: Uint8Array): string {
  const hash = hasher();
  hash.update(bytes);
  return hash.digest().toHex();
}

/** Returns the namespace prefix of a record: `namespaces/<uuid>/`, or `''` in the root namespace. */
export function prefixOf(record: string): string {
  return /^namespaces\/[^/]+\//.exec(record)?.[0] ?? '';
}

/**
 * Verifies and indexes a snapshot in one pass.
 *
 * @throws {@link SnapshotInvalidError} unless it is intact.
 */
export async function indexSnapshot(
  open: SnapshotIndex['open'],
  options: Pick<VerifySnapshotOptions, 'signal' | 'onProgress' | 'expectedSha256'>,
): Promise<SnapshotIndex> {
  const core = new Map<string, Map<string, Uint8Array>>();
  const prefetched = new Map<string, Uint8Array>();
  let [records, prefetchedBytes, takenAtMs] = [0, 0, 0];
  const state = blockIndexer({
    hasher,
    maxValueBytes: 64 << 20,
    wanted: key =>
      coreRecord.test(key) || (prefetchedBytes < maxPrefetchedBytes && prefetchedRecord.test(key)),
    onRecord({ key, value }) {
      records++;
      if (value === undefined) return;
      if (coreRecord.test(key)) {
        const prefix = prefixOf(key);
        core.set(prefix, (core.get(prefix) ?? new Map()).set(key.slice(prefix.length), value));
      } else {
        prefetched.set(key, value);
        prefetchedBytes += value.length;
      }
    },
  });
  const files = new Map<string, Uint8Array>();
  const reader = archiveReader(
    { ...nativeChecksums, expectedSha256: options.expectedSha256 },
    state,
    (file, content) => {
      files.set(file.name, content);
      if (file.name === 'meta.json') takenAtMs = file.modifiedAt * 1000;
    },
  );
  const verdict = await readThrough(open(), reader, options, where);
  if (!verdict.ok) throw new SnapshotInvalidError(verdict, where);
  const checksums = files.get('SHA256SUMS') as Uint8Array;
  const sealedChecksums = files.get('SHA256SUMS.sealed') as Uint8Array;
  return {
    open,
    verdict,
    takenAtMs,
    checksums,
    sealedChecksums,
    records,
    blocks: state.blocks,
    core,
    prefetched,
  };
}
