import { InvalidInputError } from '../../core/errors.ts';
import { type BackupManifest, prefixOf } from './backup-manifest.ts';
import { groupBySeries } from './backup-sources.ts';

/**
 * Returns a warning for a caller who named no cluster, if the store has backups of several.
 *
 * @param backups - Sorted newest first.
 * @throws {@link InvalidInputError} if `chosen` may be of an empty cluster that was initialized as the target
 *   of a restore. A schedule that is still running backs such a cluster up immediately. Without a key, the
 *   only signs are that the cluster appeared later and has less data.
 */
export function checkOtherClusters(chosen: BackupManifest, backups: readonly BackupManifest[]): string[] {
  const clusters = [...new Set(backups.flatMap(({ clusterId }) => clusterId ?? []))].map(id => {
    const own = backups.filter(({ clusterId }) => clusterId === id);
    return { newest: own[0] as BackupManifest, sinceMs: Date.parse((own.at(-1) as BackupManifest).takenAt) };
  });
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
    `is needed: the newest good backup is of ${describe(chosen)}, which may be an empty cluster that was initialized for a restore. The store also has ${list}. Pass the id of the cluster whose data you want`,
  );
}

/**
 * Returns a warning if the id of the chosen cluster also appears under another prefix, or on other nodes that
 * it has not replaced.
 *
 * @param backups - The backups with the cluster id of `chosen`.
 */
export function checkOtherSources(chosen: BackupManifest, backups: readonly BackupManifest[]): string[] {
  const isOwn = (source: readonly BackupManifest[]): boolean =>
    source.some(({ snapshot }) => snapshot === chosen.snapshot);
  const others = groupBySeries(backups, Infinity, isOwn)
    .flatMap(({ sources, paused }) => [...sources, ...paused].filter(source => !isOwn(source)))
    .map(([newest]) => newest as BackupManifest);
  if (others.length === 0) return [];
  const origin = ({ snapshot, leader }: BackupManifest): string => `${snapshot} (from ${leader})`;
  const advice = others.some(({ snapshot }) => prefixOf(snapshot) === prefixOf(chosen.snapshot))
    ? 'Check that it is the right one. Give each copy its own "prefix". If those nodes were replaced or rebuilt, this warning ends once the newest backup is more than eight days newer than theirs. If both wrote at the same time, move the backups of the decommissioned one out of the store'
    : 'Pass the "prefix" that you want';
  return [
    `this backup is ${origin(chosen)}. The store has the same cluster id under another prefix or from other nodes, as a restored copy would write it: ${others.map(origin).join(', ')}. ${advice}`,
  ];
}

function describe({ clusterId, takenAt, bytes, index }: BackupManifest): string {
  return `cluster ${clusterId} (${takenAt}, ${bytes} bytes, raft index ${index})`;
}
