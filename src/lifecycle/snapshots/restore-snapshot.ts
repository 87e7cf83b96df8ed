import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { systemClock } from '../../core/clock.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { openerOf, type SnapshotSource } from '../../raft/archive/snapshot-source.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import { withReusableShares } from '../../seal/shares/reusable-shares.ts';
import { ApplyWatcher, removeSentinel, setSentinel } from './apply-watcher.ts';
import { otherProductWarning } from './check-version.ts';
import { changesSeal } from './key-change.ts';
import { prepareRestore, type Target } from './prepare-restore.ts';
import { restoreKeyRecords } from './replaced-keys.ts';
import { type RestoreSnapshotOptions, reportProgress } from './restore-options.ts';
import type { RestoreReport } from './restore-report.ts';
import { settleRestore, withUnconfirmedSteps } from './settle-restore.ts';
import { SnapshotContents } from './snapshot-contents.ts';
import { SnapshotTime } from './snapshot-time.ts';
import { type UploadOptions, upload } from './upload-snapshot.ts';
import { verifySource } from './verify-source.ts';

/**
 * Restores a raft snapshot, and returns when every node serves it or the report says what is left to do.
 *
 * The server's own response only confirms the upload, and the active node is unresponsive for some seconds
 * after it.
 *
 * The whole snapshot is verified before the upload, because a damaged one can crash a server. It is sent only
 * to the leader, because an OpenBao standby accepts a snapshot, restores nothing and seals itself. If the
 * source returns different bytes the second time, the upload is aborted before it completes.
 *
 * The snapshot is also compared with the cluster first. Different unseal shares or a different seal require
 * `force`. A newer server version or the other product requires `allowVersionMismatch`. The report says which
 * shares are valid afterwards. A restore that is known to seal every node, or whose keyring is known to have
 * diverged from the cluster's, requires `force` too. A divergence can go unnoticed after a change of leader,
 * so any restore across a keyring rotation may seal the nodes.
 *
 * With the snapshot's key shares, it rejects audit devices that conflict with OpenBao's configuration, also with `force`.
 * Databases and cloud accounts are not rolled back, so `nextSteps` names the engines that manage them.
 *
 * With `restart`, it finishes the job: it corrects roles, restarts and unseals every member that is up, the leader last,
 * and verifies that each applies a new entry. After a failure, the error's message ends with the steps that remain.
 * The next two paragraphs describe a restore without `restart`.
 *
 * Running nodes keep some keys in memory. Unless the snapshot is known to have the same ones, the report is
 * `restart-needed` and says to restart every node.
 *
 * OpenBao standbys also keep serving the policies and mounts from before the restore. With `shares`, they are
 * sealed and unsealed one at a time. Otherwise, the report is `restart-needed` and marks them as `stale`.
 * Vault's community edition and OpenBao with `disable_standby_reads` forward reads, so they need no reload.
 *
 * The leader keeps the keyring of a namespace with its own seal in memory. If that was rotated since the snapshot,
 * later writes would be lost at the next restart, so the restore is rejected while the namespace is unsealed:
 *
 * 1. Seal it with `POST sys/namespaces/NAME/seal`. If the restore brings back a deleted namespace, seal that right
 *    afterwards, before any write.
 * 2. Restore, and restart every node.
 * 3. Unseal it with its shares from the snapshot's time. Standbys may report `namespace is sealed` for 20 more seconds.
 *
 * A copy of a cluster that still runs must reach nothing but its KMS, because it revokes and rotates credentials in the
 * original's databases. If it reaches the original, Vault's followers can mark themselves as removed (health
 * status 530). Then follow `planRecovery` with those nodes as `lost`.
 *
 * The raft members stay as they are. A node that was sealed or down is not waited for, and no standby is
 * reloaded without it. The report says whether it needs a restart or has to be replaced.
 *
 * OpenBao's list of permanent non-voters is restored too, so autopilot then promotes or demotes members to match
 * the snapshot. `nextSteps` says how to keep their roles, and no standby is reloaded if a voter would be demoted.
 * It can miss a member after an earlier restore or a denied read, but `node_type` in autopilot's state always shows
 * the coming role.
 *
 * A restore can deadlock the leader, which then needs SIGKILL. Short autopilot intervals make that likely on Vault,
 * and a lease that is just expiring can cause it on OpenBao.
 *
 * Wire: `POST /sys/storage/raft/snapshot` or `snapshot-force` on the leader, sent once; `GET /sys/leader` and
 * `GET /sys/seal-status` on every node. Token: update, and read to compare the keys. The restore may
 * invalidate the token. With `restart`, it needs read on `sys/ha-status` and `sys/storage/raft/configuration`, and
 * corrects roles only if it still has update on `sys/storage/raft/promote` and `demote`. With update and sudo on
 * `sys/step-down`, a restarted node must take over before the leader stops. With `shares` alone it must stay
 * valid, and needs those two reads, what `rehearseShares` needs, and update and sudo on `sys/seal`. Retried: the upload
 * never.
 *
 * @param client - A client with the addresses of all nodes of the cluster.
 * @throws {@link SnapshotInvalidError} before anything is sent.
 * @throws {@link SharesRejectedError} before the upload, if `shares` are wrong.
 * @throws {@link QuorumAtRiskError} before the upload if the restarts would cost the quorum, or before a restart if a
 *   voter has failed since.
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if the cluster still has its previous data;
 *   `NOT_CONVERGED` if that is unknown, or if the probe fails; `CLUSTER_MISMATCH`, `NO_ACTIVE_NODE` or
 *   `ABORTED`. Aborting after the upload ends the wait, but does not cancel the restore.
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
  checkDurations(options, 'timeoutMs');
  checkOptions(options, { rejects: ['planOnly'] });
  if (options.restart !== undefined && typeof options.restart !== 'function')
    throw new InvalidInputError('restart', 'must be a function that restarts one node');
  return await withReusableShares(options.shares, shares => restore(vault, source, { ...options, shares }));
}

async function restore(
  vault: VaultClient,
  source: SnapshotSource,
  options: RestoreSnapshotOptions,
): Promise<RestoreReport> {
  const { signal, unsealKey, restart } = options;
  const open = openerOf(source);
  // Leases come near the end of a snapshot, so the names of all records are read.
  const contents = new SnapshotContents({ ...restoreKeyRecords(), isComplete: () => false });
  const time = new SnapshotTime();
  const onProgress = (bytes: number): void => reportProgress(options, 'verify', bytes);
  const good = await verifySource(open, { signal, unsealKey, contents, time, onProgress });

  const uploaded = await prepareRestore(vault, { good, contents, time }, options);
  const { shares, difference } = uploaded;
  // Unless it is forced, the server decrypts the snapshot's checksums. Only that proves that its KMS key will unseal it.
  const provesKmsKey = restart !== undefined && shares.mark?.seal !== 'shamir';
  const force = provesKmsKey ? false : options.force;
  const watcher = await send(uploaded, open, good, { ...options, force, provesKmsKey }).catch(
    (error: unknown) => {
      const mayBeApplied = isVaultError(error, 'NOT_CONVERGED') || isVaultError(error, 'ABORTED');
      throw mayBeApplied ? withUnconfirmedSteps(error, uploaded, options) : error;
    },
  );
  const { state, nodes, nextSteps } = await settleRestore(uploaded, watcher, options);
  const { sha256, archiveBytes, meta, sealedSums } = good;
  return {
    state,
    leader: uploaded.address,
    nodes,
    snapshot: { sha256, archiveBytes, meta, sealedSums },
    shares,
    differences: [
      ...(shares.valid === 'snapshot' ? (['shares'] as const) : []),
      ...(changesSeal(shares) ? (['seal'] as const) : []),
      ...(difference === undefined ? [] : [difference]),
    ],
    nextSteps: [...nextSteps, ...(difference === 'product' ? [otherProductWarning] : [])],
  };
}

/** Uploads the snapshot, and returns a watcher that detects when it is applied. */
async function send(
  { vault, leader, address, latencyMs }: Target,
  open: () => AsyncIterable<Uint8Array>,
  good: GoodSnapshot,
  options: UploadOptions,
): Promise<ApplyWatcher> {
  const { signal, timeoutMs = 120_000 } = options;
  const sentMs = systemClock.monotonicMs();
  const sentinel = await setSentinel(leader, signal);
  const roundTripMs = systemClock.monotonicMs() - sentMs;
  if (sentinel === undefined && options.restart && options.probe === undefined)
    throw new InvalidInputError(
      'probe',
      'is required with "restart" if the token cannot write to its cubbyhole, because nothing else can confirm the restore; nothing was changed',
    );
  await upload(leader, open, good, options).catch(async (error: unknown) => {
    await removeSentinel(leader, sentinel);
    throw error;
  });
  return new ApplyWatcher(vault, {
    leader: address,
    sentinel,
    // A node that hangs must not use up the whole wait.
    latencyMs: Math.min(latencyMs, timeoutMs / 4),
    roundTripMs,
    signal,
  });
}
