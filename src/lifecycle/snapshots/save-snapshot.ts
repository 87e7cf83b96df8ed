import { nativeSums } from '#platform';
import type { VaultClient } from '../../client.ts';
import { patientNodeTimeoutMs } from '../../cluster/ask-nodes.ts';
import { checkWaits } from '../../cluster/check-waits.ts';
import { expectOneCluster } from '../../cluster/expect-one-cluster.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { leaderFor, leaderWentAway } from '../../cluster/find-leader.ts';
import { askForLeader } from '../../cluster/leader-search.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import type { Clock } from '../../core/clock.ts';
import { VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { archiveReader } from '../../raft/archive/snapshot-verifier.ts';
import { SnapshotInvalidError } from '../../raft/archive/verdict.ts';
import { SnapshotContents } from './snapshot-contents.ts';
import { everySink, type SnapshotFacts, type SnapshotSink, type SnapshotWriting } from './snapshot-sink.ts';
import { didNotFinish, waitForSink } from './wait-for-sink.ts';

/** Progress of a snapshot. The server does not send its length, so there is no total. */
export interface SaveProgress {
  /** The same as `transferredBytes`. */
  readonly done?: number;
  readonly attempt: number;
  readonly node: string;
  readonly transferredBytes: number;
  readonly totalBytes: undefined;
  /** Over the whole try so far. */
  readonly bytesPerSecond: number;
}

export interface SaveSnapshotOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: SaveProgress) => void) | undefined;
  /** How often to begin in all, when a leader goes away in the middle. Default 5. */
  readonly attempts?: number | undefined;
  /** Longest wait for a leader before each try. Default 60 000. */
  readonly leaderTimeoutMs?: number | undefined;
  /** Longest silence of the server within the stream. Default 60 000. */
  readonly idleTimeoutMs?: number | undefined;
  /** Longest time that a sink may take for one piece, or for its last step. Default 120 000. */
  readonly sinkTimeoutMs?: number | undefined;
  /** With the cluster's unseal key the sealed sums are opened as well: the proof that these shares open it. */
  readonly unsealKey?: Uint8Array | undefined;
}

export interface SavedSnapshot extends SnapshotFacts {
  /** Where it is, when the sink has names for places. */
  readonly path: string | undefined;
  readonly attempts: number;
}

const where = 'saveSnapshot';

/** How long a sink may take to clean up after a failure before it is left to itself. */
const discardMs = 5000;

/**
 * Takes a snapshot from the leader, and keeps it only if it is complete and undamaged. It is verified while it streams, in
 * constant memory. A snapshot that was cut off is deleted and taken again from the next leader.
 *
 * Wire: `GET /sys/seal-status` and `GET /sys/leader` on every node, `GET /sys/storage/raft/snapshot` on the leader.
 * Token: read. Retried: yes, up to `attempts`.
 *
 * @param client - knows the nodes of the cluster. With the address of a standby alone it is refused: one of OpenBao
 *   would give its own data, which may be old.
 * @throws {@link VaultError} `SNAPSHOT_NOT_TAKEN` with what each try met or how the sink failed, `CLUSTER_MISMATCH`
 *   when the nodes are not of one cluster, `UNSUPPORTED_BY_SERVER` without raft, `NO_ACTIVE_NODE`, `PERMISSION_DENIED`, `ABORTED`.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { saveSnapshot } from '@org/vault-lifecycle/lifecycle';
 * import { fileSink } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const { path, index } = await saveSnapshot(vault, fileSink('vault.snap'));
 * console.log(`${path} has everything up to raft index ${index}`);
 * ```
 */
export async function saveSnapshot(
  client: ClientOrSession<VaultClient>,
  sink: SnapshotSink | readonly SnapshotSink[],
  options: SaveSnapshotOptions = {},
): Promise<SavedSnapshot> {
  const vault = clientOf(client);
  checkWaits(options, 'leaderTimeoutMs', 'idleTimeoutMs', 'sinkTimeoutMs');
  checkOptions(options, { rejects: ['planOnly', 'wrapTtl'] });
  const { signal, attempts = 5, leaderTimeoutMs = 60_000 } = options;
  const target = Array.isArray(sink) ? everySink(sink as readonly SnapshotSink[]) : (sink as SnapshotSink);
  expectRaftStorage(await expectOneCluster(vault, where, { signal }), where);
  const failures: string[] = [];
  let last: unknown;
  for (let attempt = 1; attempt <= attempts; attempt++) {
    const leader = await leaderFor(vault, where, { timeoutMs: leaderTimeoutMs, signal });
    try {
      return { ...(await saveOnce(leader, target, options, attempt)), attempts: attempt };
    } catch (error) {
      if (!mayPass(error)) throw error;
      failures.push(`try ${attempt} at ${leader.nodes[0]}: ${(error as Error).message}`);
      last = error;
    }
    if (attempt < attempts) await sleep(vault.clock, 250 * attempt, { signal, where });
  }
  throw new VaultError('SNAPSHOT_NOT_TAKEN', `${where}: nothing was stored; ${failures.join('; ')}`, {
    cause: last,
    retryable: true,
  });
}

async function saveOnce(
  leader: VaultClient,
  sink: SnapshotSink,
  options: SaveSnapshotOptions,
  attempt: number,
): Promise<Omit<SavedSnapshot, 'attempts'>> {
  const { signal, sinkTimeoutMs = 120_000 } = options;
  const { clock } = leader;
  const limits = { clock, timeoutMs: sinkTimeoutMs, signal };
  // First of all: a place that cannot be written is found before a server has to work.
  const opening = sink.open();
  try {
    const writing = await waitForSink(() => opening, limits);
    const facts = await download(
      leader,
      piece => waitForSink(() => writing.write(piece), limits),
      options,
      attempt,
    );
    const path = await waitForSink(() => writing.commit(facts), limits, didNotFinish);
    return { ...facts, path };
  } catch (error) {
    await discarded(clock, opening, error);
    throw error;
  }
}

/** Reads the stream to its end: each piece is hashed while the sink stores the one before. */
async function download(
  leader: VaultClient,
  store: (piece: Uint8Array) => Promise<void>,
  { signal, onProgress, idleTimeoutMs = 60_000, unsealKey }: SaveSnapshotOptions,
  attempt: number,
): Promise<SnapshotFacts> {
  const { clock } = leader;
  const node = leader.nodes[0] as string;
  const { version, cluster_id: clusterId } = await leader.sys.sealStatus({ signal });
  const contents = new SnapshotContents();
  const verifier = archiveReader({ ...nativeSums, unsealKey }, contents);
  const startedMs = clock.monotonicMs();
  const reader = (await leader.raft.snapshot({ signal, timeoutMs: idleTimeoutMs })).getReader();
  let stored = Promise.resolve();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      verifier.write(value);
      if (verifier.stopped) break;
      await stored;
      stored = store(value);
      stored.catch(() => {});
      if (onProgress === undefined) continue;
      const transferredBytes = verifier.archiveBytes;
      const bytesPerSecond = (transferredBytes * 1000) / Math.max(clock.monotonicMs() - startedMs, 1);
      notify(onProgress, {
        done: transferredBytes,
        attempt,
        node,
        transferredBytes,
        totalBytes: undefined,
        bytesPerSecond,
      });
    }
    await stored;
  } finally {
    await reader.cancel().catch(() => {});
  }
  const verdict = await verifier.finish();
  if (!verdict.ok) throw new SnapshotInvalidError(verdict);
  await expectStillLeader(leader, signal);
  const { archiveBytes: bytes, sha256, meta } = verdict;
  const mark = contents.mark(clusterId);
  return {
    bytes,
    sha256,
    index: meta.index,
    term: meta.term,
    version,
    clusterId,
    leader: node,
    members: meta.servers.map(({ id, address }) => `${id}@${address}`),
    ...(mark && { mark }),
  };
}

/** A node that was deposed meanwhile may have given old data. One that died after the last byte has not. */
async function expectStillLeader(leader: VaultClient, signal: AbortSignal | undefined): Promise<void> {
  const [view] = await askForLeader(leader, { signal, nodeTimeoutMs: patientNodeTimeoutMs });
  if (view?.leader === undefined || !view.leader.ha_enabled || view.leader.is_self === true) return;
  throw new VaultError(
    'NO_ACTIVE_NODE',
    `${view.address} lost the lead meanwhile; its snapshot may lack the newest data`,
  );
}

async function discarded(clock: Clock, opening: Promise<SnapshotWriting>, reason: unknown): Promise<void> {
  const done = opening.then(writing => writing.discard(reason)).catch(() => {});
  await waitAtMost(discardMs, done, { clock });
}

/** A leader that went away, or a stream that it could not finish. Anything else will not get better. */
function mayPass(error: unknown): boolean {
  if (error instanceof SnapshotInvalidError) {
    return error.verdict.problems.every(({ code }) => code !== 'sealed-sums-refused');
  }
  return leaderWentAway(error);
}
