import { InvalidInputError } from '../../core/errors.ts';
import { type BackupManifest, prefixOf } from './backup-manifest.ts';
import { groupBySeries } from './backup-sources.ts';

/**
 * Rejects backups of several clusters, because only the caller knows which one is meant. The newest may even be of an
 * empty cluster that was initialized for a restore, since a schedule that is still running backs that up at once.
 *
 * @param backups - Sorted newest first.
 */
export function expectOneCluster(backups: readonly BackupManifest[]): void {
  const ids = new Set(backups.flatMap(({ clusterId }) => clusterId ?? []));
  if (ids.size < 2) return;
  const newest = [...ids].map(id => describe(backups.find(one => one.clusterId === id) as BackupManifest));
  throw new InvalidInputError(
    'clusterId',
    `is needed: the store has backups of ${newest.join(', ')}. Pass the id of the cluster whose data you want`,
  );
}

/** A restored copy has the cluster id of its original, so only the prefix tells them apart. */
export function expectOnePrefix(backups: readonly BackupManifest[]): void {
  const prefixes = new Set(backups.map(({ snapshot }) => prefixOf(snapshot)));
  if (prefixes.size > 1)
    throw new InvalidInputError(
      'prefix',
      `is needed: the store has "${[...prefixes].join('", "')}", which may be of a cluster and its restored copy. Pass the one that you want`,
    );
}

/**
 * Returns a warning if the id of the chosen cluster also appears on other nodes that it has not replaced.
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
  const advice =
    'Check that it is the right one. Give each copy its own "prefix". If those nodes were replaced or rebuilt, this warning ends once the newest backup is more than eight days newer than theirs. If both wrote at the same time, move the backups of the decommissioned one out of the store';
  return [
    `this backup is ${origin(chosen)}. The store has the same cluster id from other nodes, as a restored copy would write it: ${others.map(origin).join(', ')}. ${advice}`,
  ];
}

function describe({ clusterId, takenAt, bytes, index }: BackupManifest): string {
  return `cluster ${clusterId} (${takenAt}, ${bytes} bytes, raft index ${index})`;
}
