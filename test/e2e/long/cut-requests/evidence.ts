/** Shows where a cut has fallen, by the records that the cluster has stored. */
import { downloadRecords } from '../../../../src/seal/key-generation/download-records.ts';
import type { CuttableCluster } from './cuttable-cluster.ts';

export type Records = ReadonlyMap<string, Uint8Array>;

/** Reads all records from a snapshot of the leader. */
export async function readRecords(cluster: CuttableCluster): Promise<Records> {
  const leader = cluster.client().withNode((await cluster.leader()).address);
  const { records, failure } = await downloadRecords(
    leader,
    { includes: () => true, isComplete: () => false },
    { where: 'readRecords', signal: undefined },
  );
  if (records === undefined) throw failure;
  return records;
}

/** Returns the names of the records that are new or have other bytes. */
export function writtenSince(before: Records, after: Records): string[] {
  return [...after]
    .filter(([name, bytes]) => !before.has(name) || Buffer.compare(before.get(name) ?? bytes, bytes) !== 0)
    .map(([name]) => name);
}

/** Says which of a request's `writes` are stored. A pattern stands for one write, whose name differs by product or run. */
export function describeWrites(written: readonly string[], writes: Readonly<Record<string, RegExp>>): string {
  const names = Object.keys(writes);
  const stored = names.filter(name => written.some(record => writes[name]?.test(record)));
  const isTorn = stored.length > 0 && stored.length < names.length;
  return `between two writes: ${isTorn ? 'yes' : 'not shown'}, a snapshot has ${stored.length} of ${names.length} (${stored.join(', ') || 'none'})`;
}
