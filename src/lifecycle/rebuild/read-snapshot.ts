import { openerOf, type SnapshotSource } from '../../raft/archive/snapshot-source.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import { restoreKeyRecords } from '../restore/replaced-keys.ts';
import { verifySource } from '../restore/verify-source.ts';
import { SnapshotContents } from '../snapshots/snapshot-contents.ts';

/** A verified snapshot, with what a rebuild needs to know about it. */
export interface Snapshot {
  readonly open: () => AsyncIterable<Uint8Array>;
  readonly good: GoodSnapshot;
  readonly contents: SnapshotContents;
  /** The file `SHA256SUMS.sealed`. */
  readonly sealedSums: Uint8Array | undefined;
}

export async function readSnapshot(
  source: SnapshotSource,
  options: Pick<Parameters<typeof verifySource>[1], 'signal' | 'onProgress'>,
): Promise<Snapshot> {
  const open = openerOf(source);
  // Leases come near the end of a snapshot, so the names of all records are read.
  const contents = new SnapshotContents({ ...restoreKeyRecords(), isComplete: () => false });
  const files = new Map<string, Uint8Array>();
  const good = await verifySource(open, {
    ...options,
    contents,
    onFile: ({ name }, content) => files.set(name, content),
  });
  return { open, good, contents, sealedSums: files.get('SHA256SUMS.sealed') };
}
