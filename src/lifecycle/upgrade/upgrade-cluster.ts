import type { VaultClient } from '../../client.ts';
import { isOutage } from '../../cluster/node-failure.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import type { VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { withReusableShares } from '../../seal/shares/reusable-shares.ts';
import { isUpgraded } from './check-nodes.ts';
import { nextSteps } from './next-steps.ts';
import { prepareUpgrade } from './prepare-upgrade.ts';
import { restartMembers, restartOrder } from './restart-members.ts';
import { rollbackOf } from './rollback.ts';
import {
  checkUpgradeOptions,
  checkUpgradePlan,
  type UpgradeOptions,
  type UpgradePlan,
  type UpgradeProgress,
  type UpgradeReport,
} from './upgrade-plan.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';

/**
 * Upgrades a running cluster one node at a time, with the leader last. Without `to`, it performs a rolling
 * restart, for example to load a new configuration or certificate. Clients notice one leader election.
 *
 * Before any node stops, it checks the members, version, mounts, seal, storage, an administrator's login and
 * the key shares, and takes a backup that no schedule prunes. A node is stopped only when all others have
 * just applied a new raft entry. If the upgrade is interrupted, run it again with `takeOver`. It skips the
 * nodes that have the new version.
 *
 * It stops at an OpenBao standby whose post-unseal setup fails. In a rolling restart, the leader also steps down
 * before its restart, and keeps running if no other node can take over. If the others then keep electing each other,
 * one of them is restarted a second time, so that the old leader is elected.
 *
 * A rolling restart does not resume, but restarts every node again. A node gets the key shares only after it
 * has reported the expected version, edition and seal; `keepUnsealed` may keep running, but checks none of
 * these. At the end, every mount that worked before must have a running plugin.
 *
 * In a rolling restart, a node that becomes sealed without a restart gets no shares. Behind a proxy or with `fetch`,
 * that cannot be detected, and `unchecked` in the report names a node that was never seen down.
 *
 * OpenBao 2.7 has removed the auth methods `ldap`, `kerberos` and `radius`, the secrets engines `ldap` and
 * `openldap`, the seals `awskms`, `azurekeyvault`, `gcpckms`, `ocikms`, `alicloudkms` and `pkcs11`, and
 * `file` storage. While 2.6 leads, one write to an LDAP mount would crash every 2.7 standby. OpenBao 2.3 and
 * older do not report the type of an auto-unseal, so check it yourself. Replace or disable such mounts first.
 * Such a seal needs a plugin, which you confirm with `sealPlugin`.
 *
 * Vault 2 needs a token to generate a root token, so the upgrade requires an administrator's login. If you rely on a
 * root token that never expires instead, pass `admin: tokenMethod(token)`. Vault Enterprise needs
 * `disable_upgrade_migration: true` in its autopilot configuration, and its replication secondaries must be upgraded
 * first.
 *
 * Wire: `sys/seal-status`, `sys/leader`, `sys/health`, `sys/unseal`, `sys/wrapping/wrap`,
 * `sys/internal/ui/mounts`, `sys/host-info`, and the paths that follow.
 * Token: the policy `default`; read on `sys/storage/raft/configuration`, `sys/storage/raft/snapshot` and
 * `sys/ha-status`; in each namespace, read on `sys/mounts` and `sys/auth` and list on `sys/namespaces`; and
 * what {@link rehearseShares} needs. Optional: list on `sys/version-history`; update and sudo on
 * `sys/step-down`; for Enterprise, read on `sys/storage/raft/autopilot/configuration`.
 * Retried: requests, after an election; `restart` never.
 *
 * @param vault - A client with the address of every member, and of no load balancer.
 * @throws {@link VaultError} before any restart: `UNSUPPORTED_BY_SERVER` for a mount, seal or storage type
 *   that the new version has removed, `INVALID_INPUT` for a downgrade, `NOT_CONVERGED` for a member that is
 *   down, `QUORUM_AT_RISK` for fewer than three voters, `CLUSTER_MISMATCH`, `LOGIN_FAILED`, `SHARES_REJECTED`
 *   or `SNAPSHOT_NOT_TAKEN`. After the first restart: `NOT_CONVERGED` or `ABORTED`, with rollback
 *   instructions.
 *
 * @example
 * ```ts
 * import { upgradeCluster } from '@org/vault-lifecycle/lifecycle';
 * import { backupFolder } from '@org/vault-lifecycle/node';
 *
 * declare function deploy(id: string, version: string): Promise<void>;
 *
 * const { nextSteps } = await upgradeCluster(session, {
 *   to: '2.7.2',
 *   restart: node => deploy(node.id, '2.7.2'),
 *   shares,
 *   backup: backupFolder('backups'),
 * });
 * for (const step of nextSteps) console.log(step);
 * ```
 */
export async function upgradeCluster(
  vault: ClientOrSession<VaultClient>,
  plan: UpgradePlan,
  options: UpgradeOptions = {},
): Promise<UpgradeReport> {
  const client = clientOf(vault).withNamespace('');
  const checked = checkUpgradePlan(plan);
  const { signal, timeoutMs, pauseMs, onProgress, planOnly, takeOver } = checkUpgradeOptions(options);
  return await withReusableShares(plan.shares, async shares => {
    let progress: UpgradeProgress;
    const onFailure = (error: VaultError): void => {
      if (!isOutage(error)) notify(onProgress, { ...progress, problem: error.message });
    };
    const run: UpgradeRun = {
      vault: client,
      plan: { ...checked, shares },
      planOnly: Boolean(planOnly),
      takeOver: takeOver === true,
      call: { where, signal, timeoutMs, onFailure },
      finished: new Set(),
      leaderVersions: new Set(),
      unchecked: new Set(),
      progress(step, id) {
        progress = { step, id, done: run.finished.size, total: client.nodes.length };
        notify(onProgress, progress);
      },
    };
    const prepared = await prepareUpgrade(run);
    const { pending, leader, downtime, backup, wrongShares } = prepared;
    const changed = !run.planOnly && pending.length > 0;
    const order = changed ? await restartMembers(run, prepared, pauseMs) : restartOrder(pending, leader);
    const isInProgress = run.planOnly && prepared.members.some(member => isUpgraded(run, member));
    const rollback = isInProgress ? [`rollback: ${await rollbackOf(run, prepared)}`] : [];
    run.progress('finished');
    const nodes = order.map(({ id, address, status }) => ({ id, address, version: status?.version }));
    return {
      changed,
      nodes,
      downtime,
      backup,
      wrongShares,
      unchecked: [...run.unchecked],
      nextSteps: [...nextSteps(run, prepared), ...rollback],
    };
  });
}
