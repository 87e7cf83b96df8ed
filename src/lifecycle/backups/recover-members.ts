import { chunksOf } from '../../raft/archive/byte-source.ts';
import { parseSnapshotMeta, type SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { type BackupManifest, prefixOf } from './backup-manifest.ts';
import { withMembers } from './backup-sources.ts';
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
 * Returns the backups, and reads the raft members from the snapshot where an earlier release did not record
 * them. The manifest's `leader` is no substitute: it is an API address as the client knew it, whereas members
 * have cluster addresses.
 *
 * @throws the store's error during an outage.
 */
export async function recoverMembers(
  store: BackupStore,
  backups: readonly BackupManifest[],
  options: ReadOptions,
): Promise<BackupManifest[]> {
  const recovered = new Map<BackupManifest | string, readonly string[]>();
  const originOf = ({ snapshot, clusterId, leader }: BackupManifest): string =>
    `${prefixOf(snapshot)} ${clusterId} ${leader}`;
  for (const manifest of backups) {
    if (manifest.members !== undefined) continue;
    const meta = await readMeta(store, manifest.snapshot, options);
    // The checksums come at the end of the archive, so the raft position is what ties this file to its manifest.
    if (meta?.index !== manifest.index || meta.term !== manifest.term) continue;
    const members = meta.servers.map(({ id, address }) => `${id}@${address}`);
    recovered.set(manifest, members).set(originOf(manifest), members);
  }
  return backups.map(manifest => {
    // A damaged snapshot gets the members of another one from the same leader. Without members, it could link
    // two different sources.
    const members = recovered.get(manifest) ?? recovered.get(originOf(manifest));
    return manifest.members === undefined && members !== undefined
      ? withMembers(manifest, members)
      : manifest;
  });
}

/** Reads only the beginning of a snapshot. Returns `undefined` if that is damaged or cannot be read. */
async function readMeta(
  store: BackupStore,
  name: string,
  options: ReadOptions,
): Promise<SnapshotMeta | undefined> {
  let text: string | undefined;
  const reader = archiveReader({}, undefined, (file, content) => {
    if (file.name === 'meta.json') text = new TextDecoder().decode(content);
  });
  try {
    for await (const chunk of chunksOf(store.read(name), options)) {
      reader.write(chunk.subarray(0, maxHeadBytes));
      if (text !== undefined || reader.stopped || reader.archiveBytes >= maxHeadBytes) break;
    }
  } catch (error) {
    expectFileError(error);
  }
  const meta = parseSnapshotMeta(text ?? '');
  return 'code' in meta ? undefined : meta;
}
