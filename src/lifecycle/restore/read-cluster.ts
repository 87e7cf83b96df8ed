import { nativeChecksums } from '#platform';
import type { VaultClient } from '../../client.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { sleep } from '../../core/wait.ts';
import { isRejection } from '../../http/ignore-failure.ts';
import { chunksOf } from '../../raft/archive/byte-source.ts';
import { parseSnapshotMeta, type SnapshotMeta } from '../../raft/archive/snapshot-meta.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { keyGenerationOfRecords } from '../../seal/key-generation/key-records.ts';
import { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import { isRestoredSinceElection, restoreKeyRecords } from './replaced-keys.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';

const where = 'restoreSnapshot';

/** The running cluster, as the beginning of a new snapshot shows it. */
export interface ClusterState {
  readonly mark?: KeyMark | undefined;
  readonly records?: ReadonlyMap<string, Uint8Array> | undefined;
  readonly meta?: SnapshotMeta | undefined;
  /** Why there are no records. */
  readonly failure?: VaultError | undefined;
}

/** Reads what a restore compares. A cluster that responds with errors may be the reason for it, so that is a result. */
export async function readCluster(
  leader: VaultClient,
  options: RestoreSnapshotOptions,
): Promise<ClusterState> {
  const state = await readOnce(leader, options);
  if (state.records === undefined || !isRestoredSinceElection(state.records)) return state;
  // A new leader deletes the record of its predecessor only a moment after the election.
  await sleep(leader.clock, 2000, { signal: options.signal, where });
  return await readOnce(leader, options);
}

async function readOnce(
  leader: VaultClient,
  { signal, timeoutMs }: RestoreSnapshotOptions,
): Promise<ClusterState> {
  const status = await leader.sys.sealStatus({ signal }).catch((error: unknown): VaultError => {
    if (isRejection(error)) return error;
    throw error;
  });
  if (isVaultError(status)) return { failure: status };
  const { cluster_id: clusterId, type, n, t, storage_type } = status;
  let state = storage_type === 'raft' ? await download(leader, signal) : {};
  // A server scans all its data before it sends the first byte. The client's own timeout may be the longer one.
  if (state.failure?.code === 'TIMEOUT' && timeoutMs) state = await download(leader, signal, timeoutMs);
  const mark = state.records && keyGenerationOfRecords(state.records, clusterId);
  return { ...state, mark: mark ?? { clusterId, seal: type, shares: n, threshold: t } };
}

/** The download ends as soon as the records are complete. */
async function download(
  leader: VaultClient,
  signal: AbortSignal | undefined,
  timeoutMs?: number,
): Promise<ClusterState> {
  const contents = new SnapshotContents(restoreKeyRecords());
  let meta: SnapshotMeta | undefined;
  const reader = archiveReader(nativeChecksums, contents, ({ name }, bytes) => {
    const parsed = name === 'meta.json' ? parseSnapshotMeta(new TextDecoder().decode(bytes)) : undefined;
    if (parsed !== undefined && !('code' in parsed)) meta = parsed;
  });
  try {
    for await (const chunk of chunksOf(await leader.raft.snapshot({ signal, timeoutMs }), {
      signal,
      where,
    })) {
      reader.write(chunk);
      if (contents.isComplete) return { records: contents.keyRecords, meta };
      if (reader.stopped) break;
    }
    const verdict = await reader.finish();
    return verdict.ok
      ? { records: contents.keyRecords, meta }
      : { failure: new SnapshotInvalidError(verdict) };
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'INVALID_INPUT') throw error;
    return { failure: error };
  }
}
