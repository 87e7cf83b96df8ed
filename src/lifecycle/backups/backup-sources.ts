import { type BackupManifest, newestFirst, prefixOf } from './backup-manifest.ts';

/** The backups that have one cluster id and prefix. Every list is sorted newest first. */
export interface BackupSeries {
  readonly all: readonly BackupManifest[];
  /** The sources that are still writing: the cluster, and each restored copy of it. */
  readonly sources: readonly (readonly BackupManifest[])[];
  /** The backups of the sources that have stopped writing. */
  readonly predecessors: readonly BackupManifest[];
}

/** This is longer than a week, so that a source with a weekly schedule counts as still writing. */
const silentMs = 8 * 86_400_000;

/** Backups that start this close together can reach the leader in either order. */
const concurrentMs = 60_000;

/** Groups backups by cluster id and prefix, and then by source, as docs/backup.md states it. */
export function groupBySeries(manifests: readonly BackupManifest[]): BackupSeries[] {
  const series = new Map<string, BackupManifest[]>();
  for (const manifest of newestFirst(manifests)) {
    const key = `${prefixOf(manifest.snapshot)} ${manifest.clusterId}`;
    if (!series.has(key)) series.set(key, []);
    series.get(key)?.push(manifest);
  }
  return [...series.values()].map(all => {
    // Silence is measured against the newest backup and not the clock, so an idle store does not change.
    const sinceMs = timeOf(all[0] as BackupManifest) - silentMs;
    const sources = sourcesOf(all).filter(([newest]) => timeOf(newest as BackupManifest) >= sinceMs);
    const writing = new Set(sources.flat());
    return { all, sources, predecessors: all.filter(manifest => !writing.has(manifest)) };
  });
}

function sourcesOf(series: readonly BackupManifest[]): BackupManifest[][] {
  const sourceEndingIn = new Map<BackupManifest, BackupManifest[]>();
  const endsWithMember = new Map<string, Set<BackupManifest>>();
  for (const manifest of [...series].reverse()) {
    // Raft only moves forward, so of several candidates the most advanced is the closest.
    const [previous] = membersOf(manifest)
      .flatMap(member => [...(endsWithMember.get(member) ?? [])])
      .filter(earlier => hasAdvanced(manifest, earlier))
      .sort(newestDataFirst);
    const source = (previous && sourceEndingIn.get(previous)) ?? [];
    if (previous !== undefined) {
      sourceEndingIn.delete(previous);
      for (const member of membersOf(previous)) endsWithMember.get(member)?.delete(previous);
    }
    source.push(manifest);
    sourceEndingIn.set(manifest, source);
    for (const member of membersOf(manifest))
      endsWithMember.set(member, (endsWithMember.get(member) ?? new Set<BackupManifest>()).add(manifest));
  }
  return [...sourceEndingIn.values()].map(source => source.reverse());
}

/** Earlier releases recorded no members, so the leader is the only node that their manifests name. */
function membersOf({ members, leader }: BackupManifest): readonly string[] {
  return members?.length ? members : [leader];
}

/** A restore never lowers the term or index of its target, so lower ones come from other disks. */
function hasAdvanced(later: BackupManifest, earlier: BackupManifest): boolean {
  const isConcurrent = timeOf(later) - timeOf(earlier) < concurrentMs;
  return later.term >= earlier.term && (later.index >= earlier.index || isConcurrent);
}

function timeOf({ takenAt }: BackupManifest): number {
  return Date.parse(takenAt);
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
