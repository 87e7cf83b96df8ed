import { chunksOf } from '../../raft/archive/byte-source.ts';
import { parseSnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import type { BackupManifest } from './backup-manifest.ts';
import { groupBySeries } from './backup-sources.ts';
import type { BackupStore } from './backup-store.ts';
import { expectFileError } from './store-errors.ts';

interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  readonly where: string;
}

/**
 * meta.json is the first file of a snapshot, so the download stops if it has not appeared within this many
 * bytes.
 */
const maxHeadBytes = 64 << 10;

/**
 * Returns the backups, each with raft members. Where an earlier release did not record them, they are read
 * from the snapshot, but only while it is recent enough to be the newest of a source that is still writing. The
 * manifest's `leader` is no substitute then, because a restored copy can have the same API address.
 *
 * @throws the store's error during an outage.
 */
export async function recoverMembers(
  store: BackupStore,
  backups: readonly BackupManifest[],
  options: ReadOptions,
): Promise<readonly BackupManifest[]> {
  const recovered = new Map<BackupManifest, readonly string[]>();
  for (const { all, recent } of groupBySeries(backups)) {
    const ofLeader = new Map<string, readonly string[]>();
    for (const manifest of recent) {
      const members = manifest.members ? undefined : await readMembers(store, manifest, options);
      if (members === undefined) continue;
      recovered.set(manifest, members);
      ofLeader.set(manifest.leader, members);
    }
    // A damaged snapshot gets the members of another one from the same leader, or else only that leader.
    // Without members, it could link two different sources. An older one may also use a manifest that has
    // members, because it cannot be the newest backup of a source that is still writing.
    const recorded = new Map(all.flatMap(({ leader, members }) => (members ? [[leader, members]] : [])));
    for (const manifest of all) {
      const { leader, members } = manifest;
      if (members !== undefined || recovered.has(manifest)) continue;
      const assumed = ofLeader.get(leader) ?? (recent.has(manifest) ? undefined : recorded.get(leader));
      recovered.set(manifest, assumed ?? [leader]);
    }
  }
  return backups.map(manifest => ({ ...manifest, members: manifest.members ?? recovered.get(manifest) }));
}

/** Reads only the beginning of a snapshot. Returns `undefined` if that is damaged or cannot be read. */
async function readMembers(
  store: BackupStore,
  { snapshot, index, term }: BackupManifest,
  options: ReadOptions,
): Promise<string[] | undefined> {
  let text: string | undefined;
  const reader = archiveReader({}, undefined, (file, content) => {
    if (file.name === 'meta.json') text = new TextDecoder().decode(content);
  });
  try {
    for await (const chunk of chunksOf(store.read(snapshot), options)) {
      reader.write(chunk.subarray(0, maxHeadBytes));
      if (text !== undefined || reader.stopped || reader.archiveBytes >= maxHeadBytes) break;
    }
  } catch (error) {
    expectFileError(error);
  }
  const meta = parseSnapshotMeta(text ?? '');
  // The checksums come at the end of the archive, so the raft position is what ties this file to its manifest.
  if ('code' in meta || meta.index !== index || meta.term !== term) return undefined;
  return meta.servers.map(({ id, address }) => `${id}@${address}`);
}
