import type { VaultClient } from '../../client.ts';
import { patientNodeTimeoutMs } from '../../cluster/ask-nodes.ts';
import { checkWaits } from '../../cluster/check-waits.ts';
import { expectOneCluster } from '../../cluster/expect-one-cluster.ts';
import { expectRaftStorage } from '../../cluster/expect-raft.ts';
import { leaderFor } from '../../cluster/find-leader.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { systemClock } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import { readClusterMark } from '../../seal/marks/read-cluster-mark.ts';
import { ApplyWatch, removeSentinel, setSentinel } from './apply-watch.ts';
import { checkVersion, unknownIfRefused } from './check-version.ts';
import { changesSeal, checkKeyChange, type RestoredShares, shareSteps } from './key-change.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import {
  nextStepOf,
  notApplied,
  type RestoredNode,
  type RestoreReport,
  restartSteps,
  stateOf,
} from './restore-report.ts';
import { SnapshotContents } from './snapshot-contents.ts';
import { openerOf, type SnapshotSource, verifySource } from './snapshot-source.ts';
import { untilApplied } from './until-applied.ts';
import { untilProbed } from './until-probed.ts';
import { isRefusal, upload } from './upload-snapshot.ts';

const where = 'restoreSnapshot';

/**
 * Restores a snapshot and returns when it is applied on every node. The server's own answer says only that it
 * took the bytes; for some seconds after it the active node does not answer. Before a byte is uploaded the whole snapshot
 * is read and verified, since a server may crash on a damaged one, and the leader is found, since a standby of
 * OpenBao takes a snapshot, restores nothing and seals itself. Should the source give other bytes the second time,
 * the upload is broken off before its end.
 *
 * The snapshot is also compared with the cluster first. Other unseal shares or another seal need `force`, and a newer server
 * or the other product `allowVersionMismatch`. The report says which shares count afterwards.
 *
 * Wire: `POST /sys/storage/raft/snapshot` or `snapshot-force` on the leader, sent once; `GET /sys/leader`,
 * `GET /sys/seal-status` on every node. Token: update, and read to compare the shares; it may not outlive the
 * restore. Retried: the upload never.
 *
 * @param client - knows all nodes of the cluster.
 * @throws {@link SnapshotInvalidError} before anything is sent; {@link VaultError} `RESTORE_NOT_APPLIED` with what
 *   was seen last, `CLUSTER_MISMATCH`, `NO_ACTIVE_NODE`, `ABORTED`. Aborting after the upload ends the wait,
 *   not the restore.
 *
 * @example
 * ```ts
 * import { createReadStream } from 'node:fs';
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { restoreSnapshot } from '@org/vault-lifecycle/lifecycle';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const { nextSteps } = await restoreSnapshot(vault, () => createReadStream('vault.snap'));
 * for (const step of nextSteps) console.log(step);
 * ```
 */
export async function restoreSnapshot(
  client: ClientOrSession<VaultClient>,
  source: SnapshotSource,
  options: RestoreSnapshotOptions = {},
): Promise<RestoreReport> {
  const vault = clientOf(client);
  checkWaits(options, 'timeoutMs');
  checkOptions(options, { rejects: ['planOnly'] });
  const { force = false, signal, unsealKey } = options;
  const open = openerOf(source);
  const contents = new SnapshotContents();
  const onProgress = (bytes: number): void => reportProgress(options, 'verify', bytes);
  const good = await verifySource(open, { signal, unsealKey, contents, onProgress });

  const target = await findTarget(vault, signal);
  const server = await checkVersion(target.leader, contents.origin, options);
  const present = await readClusterMark(target.leader, signal).catch(unknownIfRefused);
  const shares = checkKeyChange(contents.mark(), present, force);
  const differences = [
    ...(shares.valid === 'snapshot' ? (['shares'] as const) : []),
    ...(changesSeal(shares) ? (['seal'] as const) : []),
    ...(server === undefined ? [] : [server]),
  ];
  try {
    const watch = await send(target, open, good, options);
    const { nextSteps, ...outcome } = await settle(target, watch, { good, shares }, options);
    const { sha256, archiveBytes, meta, sealedSums } = good;
    const snapshot = { sha256, archiveBytes, meta, sealedSums };
    return { ...outcome, snapshot, shares, differences, nextSteps: [...nextSteps, ...shareSteps(shares)] };
  } catch (error) {
    throw withShareSteps(error, shares);
  }
}

/** The cluster as it is before the upload. */
interface Target {
  readonly vault: VaultClient;
  readonly leader: VaultClient;
  /** Of the leader. */
  readonly address: string;
  /** The nodes that are up and unsealed. */
  readonly there: readonly string[];
  /** How long the network may take for a request to any node. */
  readonly linkMs: number;
}

async function findTarget(vault: VaultClient, signal: AbortSignal | undefined): Promise<Target> {
  const statuses = await expectOneCluster(vault, where, { signal, nodeTimeoutMs: patientNodeTimeoutMs });
  expectRaftStorage(statuses, where);
  // A request that times out loses its connection, and a new one takes three round trips.
  const linkMs = Math.min(
    Math.round(3 * Math.max(...statuses.map(({ tookMs }) => tookMs))),
    patientNodeTimeoutMs,
  );
  const leader = await leaderFor(vault, where, { timeoutMs: 10_000 + 3 * linkMs, signal });
  const address = leader.nodes[0] as string;
  const there = statuses
    .filter(node => node.address === address || node.status?.sealed === false)
    .map(node => node.address);
  return { vault, leader, address, there, linkMs };
}

/** Uploads the snapshot, and returns what can tell when it is applied. */
async function send(
  { vault, leader, address, linkMs }: Target,
  open: () => AsyncIterable<Uint8Array>,
  good: GoodSnapshot,
  options: RestoreSnapshotOptions,
): Promise<ApplyWatch> {
  const { signal, timeoutMs = 120_000 } = options;
  const sentMs = systemClock.monotonicMs();
  const sentinel = await setSentinel(leader, signal);
  const roundTripMs = systemClock.monotonicMs() - sentMs;
  await upload(leader, open, good, options).catch(async (error: unknown) => {
    await removeSentinel(leader, sentinel);
    throw error;
  });
  return new ApplyWatch(vault, {
    leader: address,
    sentinel,
    linkMs: Math.min(linkMs, timeoutMs / 4), // a node that hangs must not use up the whole wait
    roundTripMs,
    signal,
  });
}

/** Waits until it is certain what became of each node. */
async function settle(
  { vault, address, there }: Target,
  watch: ApplyWatch,
  { good, shares }: { readonly good: GoodSnapshot; readonly shares: RestoredShares },
  options: RestoreSnapshotOptions,
): Promise<Omit<RestoreReport, 'snapshot'>> {
  const { force, signal, timeoutMs = 120_000, probe } = options;
  const { outcome, view } = await untilApplied(watch, {
    vault,
    where,
    there,
    uploadedTo: address,
    timeoutMs,
    signal,
    onLook: ({ applied }) => reportProgress(options, 'apply', good.archiveBytes, good.archiveBytes, applied),
  });
  const nodes = vault.nodes.map(
    (node): RestoredNode => ({ address: node, state: stateOf(node, there, outcome, view) }),
  );
  const report = { leader: address, nodes };
  const restart = { state: 'restart-needed', ...report, nextSteps: restartSteps(nodes, shares) } as const;
  if (outcome === 'sealed' && force) return restart;
  if (outcome !== 'applied' && (outcome !== 'unknown' || probe === undefined))
    throw notApplied(outcome, address, view);
  const unsealed = nodes.filter(({ state }) => state === 'applied').map(node => node.address);
  if (probe !== undefined) for (const node of unsealed) await probeNode(vault.withNode(node), probe, options);
  // Under the wrong seal, nodes serve secrets but answer `sys/seal-status` with 500.
  if (changesSeal(shares)) return restart;
  return { state: 'applied', ...report, nextSteps: nodes.flatMap(node => nextStepOf(node, shares)) };
}

/** A restore that fails or is aborted halfway may have changed the shares too. */
function withShareSteps(error: unknown, shares: RestoredShares): unknown {
  if (!isVaultError(error, 'RESTORE_NOT_APPLIED') && !isVaultError(error, 'ABORTED')) return error;
  if (shares.valid === 'same' || (isVaultError(error.cause) && isRefusal(error.cause))) return error;
  const message = `${error.message}. If the snapshot was applied, ${shareSteps(shares).join('; ')}`;
  return new VaultError(error.code, message, { cause: error.cause });
}

async function probeNode(
  node: VaultClient,
  probe: (node: VaultClient) => Promise<boolean>,
  { signal, timeoutMs = 120_000 }: RestoreSnapshotOptions,
): Promise<void> {
  try {
    const missing = `the probe does not find on ${node.nodes[0]} what it looks for`;
    await untilProbed(node, probe, { where, timeoutMs, signal, missing });
  } catch (error) {
    if (!isVaultError(error, 'NOT_CONVERGED')) throw error;
    throw new VaultError('RESTORE_NOT_APPLIED', error.message, { cause: error });
  }
}
