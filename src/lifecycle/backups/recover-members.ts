import { piecesOf } from '../../raft/archive/byte-source.ts';
import { parseSnapshotMeta, type SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { type BackupManifest, newestFirst, prefixOf } from './backup-manifest.ts';
import { withMembers } from './backup-sources.ts';
import type { BackupStore } from './backup-store.ts';
import { expectFileError } from './store-errors.ts';

interface ReadOptions {
  readonly signal?: AbortSignal | undefined;
  readonly where: string;
}

/** meta.json is the first file of a snapshot, so an archive that has not shown it by then is not worth downloading. */
const mostHeadBytes = 64 << 10;

/**
 * Returns the backups with the raft members of those that an earlier release wrote without them. Their
 * `leader` is no substitute: it is an API address as the client knew it, and members have cluster addresses.
 *
 * Only backups that are compared with one that has `members` are opened: the last before it, and all after it.
 *
 * @throws the error of the store during an outage.
 */
export async function recoverMembers(
  store: BackupStore,
  backups: readonly BackupManifest[],
  options: ReadOptions,
): Promise<BackupManifest[]> {
  const series = new Map<string, BackupManifest[]>();
  for (const manifest of newestFirst(backups).reverse()) {
    const key = `${prefixOf(manifest.snapshot)}/${manifest.clusterId}`;
    const own = series.get(key) ?? [];
    own.push(manifest);
    series.set(key, own);
  }
  const recovered = new Map<BackupManifest, BackupManifest>();
  for (const oldestFirst of series.values()) {
    const firstNew = oldestFirst.findIndex(({ members }) => members !== undefined);
    if (firstNew < 0) continue;
    for (const manifest of oldestFirst.slice(Math.max(firstNew - 1, 0))) {
      if (manifest.members !== undefined) continue;
      const meta = await readMeta(store, manifest.snapshot, options);
      // The checksums come at the end of the archive, so the raft position is what ties this file to its manifest.
      if (meta?.index !== manifest.index || meta.term !== manifest.term) continue;
      const members = meta.servers.map(({ id, address }) => `${id}@${address}`);
      recovered.set(manifest, withMembers(manifest, members));
    }
  }
  return backups.map(manifest => recovered.get(manifest) ?? manifest);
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
    for await (const piece of piecesOf(store.read(name), options)) {
      reader.write(piece.subarray(0, mostHeadBytes));
      if (text !== undefined || reader.stopped || reader.archiveBytes >= mostHeadBytes) break;
    }
  } catch (error) {
    expectFileError(error);
  }
  const meta = parseSnapshotMeta(text ?? '');
  return 'code' in meta ? undefined : meta;
}
