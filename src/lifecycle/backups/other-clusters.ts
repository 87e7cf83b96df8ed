import { InvalidInputError } from '../../core/errors.ts';
import type { BackupManifest } from './backup-manifest.ts';
import { byCluster } from './backup-retention.ts';

/**
 * Returns what to tell a caller who named no cluster, when the store has backups of several.
 *
 * @throws {@link InvalidInputError} when `chosen` may be of the empty cluster that was made for a restore. A schedule that
 * still runs backs that one up at once. Without a key, all that shows is that it came later and has less.
 */
export function checkOtherClusters(chosen: BackupManifest, backups: readonly BackupManifest[]): string[] {
  const clusters = byCluster(backups.filter(({ clusterId }) => clusterId !== undefined)).map(own => ({
    newest: own[0] as BackupManifest,
    sinceMs: Date.parse((own.at(-1) as BackupManifest).takenAt),
  }));
  const own = clusters.find(({ newest }) => newest.clusterId === chosen.clusterId);
  const others = clusters.filter(cluster => cluster !== own);
  if (own === undefined || others.length === 0) return [];
  const list = others.map(({ newest }) => describe(newest)).join(', ');
  const mayBeEmpty = others.some(
    ({ newest, sinceMs }) =>
      sinceMs <= own.sinceMs && (chosen.index <= newest.index || chosen.bytes <= newest.bytes),
  );
  if (!mayBeEmpty)
    return [
      `this backup is of ${describe(chosen)}, and the store also has ${list}. Check that it is the right cluster, or pass "clusterId"`,
    ];
  throw new InvalidInputError(
    'clusterId',
    `is needed: the newest good backup is of ${describe(chosen)}, which may be an empty cluster that was made for a restore. The store also has ${list}. Pass the id of the cluster whose data you want`,
  );
}

function describe({ clusterId, takenAt, bytes, index }: BackupManifest): string {
  return `cluster ${clusterId} (${takenAt}, ${bytes} bytes, raft index ${index})`;
}
