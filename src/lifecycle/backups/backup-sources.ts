import {
  type BackupManifest,
  isDatedInFuture,
  newestFirst,
  prefixOf,
  timeInName,
} from './backup-manifest.ts';

/** The backups that have one cluster id and prefix. Every list of backups is sorted newest first. */
export interface BackupSeries {
  readonly all: readonly BackupManifest[];
  /** The sources that are still writing: the cluster, and each restored copy of it. */
  readonly sources: readonly (readonly BackupManifest[])[];
  /** The sources that have stopped writing. */
  readonly predecessors: readonly (readonly BackupManifest[])[];
  /** The backups that are recent enough to show that their source is still writing. */
  readonly recent: ReadonlySet<BackupManifest>;
}

/** This is longer than a week, so that a source with a weekly schedule counts as still writing. */
const silentMs = 8 * 86_400_000;

/** Backups that start this close together can reach the leader in either order. */
const concurrentMs = 60_000;

/**
 * Groups backups by cluster id and prefix, and then by source, as docs/backup.md states it.
 *
 * @param nowMs - The current time, unless the caller has set aside the backups that are dated in the future.
 */
export function groupBySeries(
  manifests: readonly BackupManifest[],
  nowMs: number = Infinity,
): BackupSeries[] {
  const series = new Map<string, BackupManifest[]>();
  for (const manifest of newestFirst(manifests)) {
    const key = `${prefixOf(manifest.snapshot)} ${manifest.clusterId}`;
    if (!series.has(key)) series.set(key, []);
    series.get(key)?.push(manifest);
  }
  return [...series.values()].map(all => {
    // Silence is measured against the newest backup and not the clock, so an idle store does not change.
    // Backups without a cluster id may be of unrelated clusters, so none of them succeeds another.
    const newestMs = all
      .filter(one => one.clusterId !== undefined && !isDatedInFuture(one, nowMs))
      .reduce((ms, one) => Math.max(ms, Math.min(...timesOf(one))), -Infinity);
    const recent = new Set(all.filter(one => Math.max(...timesOf(one)) >= newestMs - silentMs));
    const isWriting = (source: readonly BackupManifest[]): boolean => source.some(one => recent.has(one));
    const sources = sourcesOf(all);
    const predecessors = sources.filter(source => !isWriting(source));
    return { all, sources: sources.filter(isWriting), predecessors, recent };
  });
}

function sourcesOf(series: readonly BackupManifest[]): BackupManifest[][] {
  const sourceEndingIn = new Map<BackupManifest, BackupManifest[]>();
  const endsByKey = new Map<string, Set<BackupManifest>>();
  for (const manifest of [...series].reverse()) {
    const { own, continued } = keysOf(manifest);
    // Raft only moves forward, so of several candidates the most advanced is the closest.
    const [previous] = continued
      .flatMap(key => [...(endsByKey.get(key) ?? [])])
      .filter(earlier => !manifest.members || !earlier.members || hasAdvanced(manifest, earlier))
      .sort(newestDataFirst);
    const source = (previous && sourceEndingIn.get(previous)) ?? [];
    if (previous !== undefined) {
      sourceEndingIn.delete(previous);
      for (const key of keysOf(previous).own) endsByKey.get(key)?.delete(previous);
    }
    source.push(manifest);
    sourceEndingIn.set(manifest, source);
    for (const key of own)
      endsByKey.set(key, (endsByKey.get(key) ?? new Set<BackupManifest>()).add(manifest));
  }
  return [...sourceEndingIn.values()].map(source => source.reverse());
}

/**
 * Returns the keys under which a backup is indexed, and those of the backups that it may continue. Earlier
 * releases recorded no members, and treated all their backups as one source. Only an equal leader address links
 * such a backup to one that has members.
 */
function keysOf({ members, leader }: BackupManifest): Record<'own' | 'continued', readonly string[]> {
  return members === undefined
    ? { own: ['legacy', `legacy ${leader}`], continued: ['legacy', `leader ${leader}`] }
    : { own: [...members, `leader ${leader}`], continued: [...members, `legacy ${leader}`] };
}

/** A restore never lowers the term or index of its target, so lower ones come from other disks. */
function hasAdvanced(later: BackupManifest, earlier: BackupManifest): boolean {
  const isConcurrent = timeOf(later) - timeOf(earlier) < concurrentMs;
  return later.term >= earlier.term && (later.index >= earlier.index || isConcurrent);
}

export function timeOf({ takenAt }: BackupManifest): number {
  return Date.parse(takenAt);
}

/** Returns the times in the manifest and in the name, so that damage to one of them proves no silence. */
function timesOf(manifest: BackupManifest): number[] {
  return [timeOf(manifest), timeInName(manifest.snapshot) ?? timeOf(manifest)];
}

/** Compares two backups by their raft position, which does not depend on any clock. */
export function newestDataFirst(one: BackupManifest, other: BackupManifest): number {
  return other.term - one.term || other.index - one.index;
}

/** Returns whether the manifest rules out that the node at this cluster address was a member of its cluster. */
export function lacksMember({ members }: BackupManifest, clusterAddress: string): boolean {
  const address = clusterAddress.replace(/^\w+:\/\//, '');
  return members !== undefined && !members.some(member => member.endsWith(`@${address}`));
}
