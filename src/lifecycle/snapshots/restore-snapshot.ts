import type { VaultClient } from '../../client.ts';
import { patientNodeTimeoutMs } from '../../cluster/ask-nodes.ts';
import { expectOneCluster } from '../../cluster/expect-one-cluster.ts';
import { leaderFor } from '../../cluster/find-leader.ts';
import { systemClock } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { ApplyWatch, removeMark, setMark } from './apply-watch.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';
import {
  afterForce,
  nextStepOf,
  notApplied,
  type RestoredNode,
  type RestoreReport,
  stateOf,
} from './restore-report.ts';
import { openerOf, type SnapshotSource, verifySource } from './snapshot-source.ts';
import { untilApplied } from './until-applied.ts';
import { untilProbed } from './until-probed.ts';
import { upload } from './upload-snapshot.ts';

const where = 'restoreSnapshot';

/**
 * Restores a snapshot and returns when it is applied on every node. The server's own answer says only that it
 * took the bytes; for some seconds after it the active node does not answer. Before a byte is uploaded the whole snapshot
 * is read and verified, since a server may crash on a damaged one, and the leader is found, since a standby of
 * OpenBao takes a snapshot, restores nothing and seals itself. Should the source give other bytes the second time,
 * the upload is broken off before its end.
 *
 * That it is applied is seen by a mark: a value that is written into the token's own cubbyhole before the upload
 * and is gone when the data of the snapshot has taken its place.
 *
 * Wire: `POST /sys/storage/raft/snapshot` or `snapshot-force` on the leader, sent once; `GET /sys/leader`,
 * `GET /sys/seal-status` on every node. Token: update; it may not outlive the restore. Retried: the upload never.
 *
 * @param vault - knows all nodes of the cluster.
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
  vault: VaultClient,
  source: SnapshotSource,
  options: RestoreSnapshotOptions = {},
): Promise<RestoreReport> {
  const { force = false, signal, onProgress, unsealKey, timeoutMs = 120_000, probe } = options;
  const open = openerOf(source);
  const good = await verifySource(open, {
    signal,
    unsealKey,
    onProgress: transferredBytes =>
      notify(onProgress, { phase: 'verify', transferredBytes, totalBytes: undefined, appliedNodes: [] }),
  });
  const statuses = await expectOneCluster(vault, where, { signal, nodeTimeoutMs: patientNodeTimeoutMs });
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
  const markedMs = systemClock.monotonicMs();
  const mark = await setMark(leader, signal);
  const roundTripMs = systemClock.monotonicMs() - markedMs;

  await upload(leader, open, good, options).catch(async (error: unknown) => {
    await removeMark(leader, mark);
    throw error;
  });

  const watch = new ApplyWatch(vault, {
    leader: address,
    mark,
    linkMs: Math.min(linkMs, timeoutMs / 4), // a node that hangs must not use up the whole wait
    roundTripMs,
    signal,
  });
  const totalBytes = good.archiveBytes;
  const { outcome, view } = await untilApplied(watch, {
    vault,
    where,
    there,
    uploadedTo: address,
    timeoutMs,
    signal,
    onLook: ({ applied }) =>
      notify(onProgress, { phase: 'apply', transferredBytes: totalBytes, totalBytes, appliedNodes: applied }),
  });
  const report = {
    leader: address,
    snapshot: {
      sha256: good.sha256,
      archiveBytes: good.archiveBytes,
      meta: good.meta,
      sealedSums: good.sealedSums,
    },
    nodes: vault.nodes.map(
      (node): RestoredNode => ({ address: node, state: stateOf(node, there, outcome, view) }),
    ),
  };
  if (outcome === 'sealed' && force)
    return { state: 'restart-needed', ...report, nextSteps: afterForce(vault) };
  if (outcome !== 'applied' && (outcome !== 'unknown' || probe === undefined))
    throw notApplied(outcome, address, view);
  const unsealed = report.nodes.filter(({ state }) => state === 'applied').map(node => node.address);
  if (probe !== undefined) for (const node of unsealed) await probeNode(vault.withNode(node), probe, options);
  return { state: 'applied', ...report, nextSteps: report.nodes.flatMap(nextStepOf) };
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
