import type { SnapshotVerdict } from '../../raft/archive/verdict.ts';
import type { BackupManifest } from './backup-manifest.ts';
import { groupBySeries } from './backup-sources.ts';
import { expectFileError } from './store-errors.ts';

/**
 * Returns the backups, with raft members for a source whose manifests an earlier release wrote without them.
 * Otherwise, an upgrade of this package would look like a restored copy. Only the newest backup of such a
 * source is verified, and only while the source counts as writing beside another.
 *
 * @throws the store's error during an outage.
 */
export async function recoverMembers(
  backups: readonly BackupManifest[],
  verify: (manifest: BackupManifest) => Promise<SnapshotVerdict>,
): Promise<BackupManifest[]> {
  const recovered = new Map<BackupManifest, BackupManifest>();
  for (const source of groupBySeries(backups).flatMap(({ sources }) => (sources.length > 1 ? sources : []))) {
    const newest = source[0] as BackupManifest;
    if (newest.members !== undefined) continue;
    const verdict = await verify(newest).catch(expectFileError);
    if (!verdict?.ok) continue;
    const members = verdict.meta.servers.map(({ id, address }) => `${id}@${address}`);
    for (const manifest of source) recovered.set(manifest, { ...manifest, members });
  }
  return backups.map(manifest => recovered.get(manifest) ?? manifest);
}
