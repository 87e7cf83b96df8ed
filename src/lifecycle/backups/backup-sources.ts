import { type BackupManifest, newestFirst, prefixOf } from './backup-manifest.ts';

/** Backups that start this close together can reach the leader in either order. */
const concurrentMs = 60_000;

/**
 * Recovered members are kept outside the manifests, because a missing `members` identifies an older release.
 */
const recoveredMembers = new WeakMap<BackupManifest, readonly string[]>();

/**
 * Returns a copy of a manifest that lacks `members`. Comparisons treat the copy as if it had the given
 * members.
 */
export function withMembers(manifest: BackupManifest, members: readonly string[]): BackupManifest {
  const copy = { ...manifest };
  recoveredMembers.set(copy, members);
  return copy;
}

/** Returns the raft members of a backup, whether its manifest records them or they were recovered. */
export function membersOf(manifest: BackupManifest): readonly string[] | undefined {
  return manifest.members ?? recoveredMembers.get(manifest);
}

/**
 * Groups backups by their source, newest first within each group. A source is one running cluster under one
 * prefix. The cluster id alone does not identify it, because a restored copy has the id of the original.
 */
export function groupBySource(manifests: readonly BackupManifest[]): BackupManifest[][] {
  const sources: [BackupManifest, ...BackupManifest[]][] = [];
  for (const manifest of newestFirst(manifests).reverse()) {
    // Raft only moves forward, so of several candidates the most advanced is the closest predecessor.
    const [source] = sources
      .filter(([newest]) => isSuccessorOf(manifest, newest))
      .sort(([one], [other]) => other.term - one.term || other.index - one.index);
    if (source === undefined) sources.push([manifest]);
    else source.unshift(manifest);
  }
  return sources;
}

/** Returns whether two manifests show that `later` comes from the same source as `earlier`. */
export function isSuccessorOf(later: BackupManifest, earlier: BackupManifest): boolean {
  if (later.clusterId !== earlier.clusterId || prefixOf(later.snapshot) !== prefixOf(earlier.snapshot))
    return false;
  const [laterMembers, earlierMembers] = [membersOf(later), membersOf(earlier)];
  // Earlier releases recorded no members, and treated all their backups as one series. Only an equal leader
  // address links such a backup to one that has members.
  if (laterMembers === undefined || earlierMembers === undefined)
    return (later.members === undefined && earlier.members === undefined) || later.leader === earlier.leader;
  // A restore keeps the raft members of its target, and never lowers the target's term or index.
  const sharesMember = laterMembers.some(member => earlierMembers.includes(member));
  const advanced = later.term >= earlier.term && later.index >= earlier.index;
  return sharesMember && (advanced || Date.parse(later.takenAt) - Date.parse(earlier.takenAt) < concurrentMs);
}

/** Returns whether the manifest rules out that the node at this cluster address was a member of its cluster. */
export function lacksMember({ members }: BackupManifest, clusterAddress: string): boolean {
  const address = clusterAddress.replace(/^\w+:\/\//, '');
  return members !== undefined && !members.some(member => member.endsWith(`@${address}`));
}
