import { type ClusterNode, checkNodes } from '../../cluster/cluster-node.ts';
import { asInterrupted, withUnfinished } from '../../cluster/interrupted.ts';
import { checkTimeLimit } from '../../core/check-number.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { withReusableShares } from '../shares/reusable-shares.ts';
import {
  checkMigrationPlan,
  type MigrateSealOptions,
  type SealMigrationPlan,
  type SealMigrationReport,
} from './migration-plan.ts';
import { MigrationRun } from './migration-run.ts';

/**
 * Migrates a running cluster to another type of seal, such as from Shamir to auto-unseal or back. Returns
 * when every node has been restarted and unsealed with only the new seal configured. The key shares stay the
 * same. Take a backup first.
 *
 * It verifies the shares before the first restart. Then it does two rolling restarts, with the leader last:
 * one with both seals configured, and one with only the new seal. A healthy node is restarted only while all
 * others apply new raft entries, and the leader only after another node has taken over. Clients notice one
 * election in each round.
 *
 * If it is interrupted, run it again with the same plan. On a cluster that has already migrated, it runs only
 * the second round. After `NOT_CONVERGED`, first start and unseal the nodes that the message shows as down or sealed.
 *
 * Until the leader has migrated, OpenBao standbys can return 500 for `sys/seal-status`.
 *
 * For a rollback, swap `from` and `to`. That also works while the migration is unfinished, as long as the
 * cluster has an active node. If the keys have not been migrated yet, the abandoned seal is not configured again,
 * so the rollback needs no access to its KMS.
 *
 * To test a migration on the fake, let `restart` call `cluster.restart(id, { seal, previousSeal })`.
 * `createFakeCluster({ seal: { type: 'transit' } })` starts with auto-unseal.
 *
 * Wire: `sys/seal-status`, `sys/leader`, `sys/unseal`, `sys/step-down`, `sys/wrapping/wrap`, `sys/health`,
 * `sys/internal/ui/mounts`, `sys/host-info`, and those of {@link rehearseShares}.
 * Token: read on `sys/storage/raft/configuration`, update and sudo on `sys/step-down`, and what {@link rehearseShares}
 * needs. Retried: reads only; run it again to continue.
 *
 * @param nodes - All members of the cluster, each with a client that has the token.
 * @throws {@link VaultError} before any restart: `SHARES_REJECTED`, `PERMISSION_DENIED`, `CLUSTER_MISMATCH`
 *   when the nodes or their seals differ from the plan, `QUORUM_AT_RISK` for fewer than three voters. Later:
 *   `NOT_CONVERGED` with the state of the nodes, `ABORTED`, and any error that `restart` throws.
 *
 * @example
 * ```ts
 * import { migrateSeal } from '@org/vault-lifecycle/lifecycle';
 *
 * declare function deploy(id: string): Promise<void>;
 *
 * await migrateSeal(nodes, { from: 'shamir', to: 'transit', shares, restart: node => deploy(node.id) });
 * ```
 */
export async function migrateSeal(
  nodes: readonly ClusterNode[],
  plan: SealMigrationPlan<ClusterNode & { readonly address: string }>,
  options: MigrateSealOptions = {},
): Promise<SealMigrationReport> {
  checkNodes(nodes);
  checkMigrationPlan(plan);
  for (const argument of [plan, options]) checkOptions(argument, { rejects: ['planOnly'] });
  const timeoutMs = checkTimeLimit('timeoutMs', options.timeoutMs ?? 120_000);
  return await withReusableShares(plan.shares, async (shares = plan.shares) => {
    const migration = new MigrationRun(
      nodes,
      { ...plan, shares },
      { ...options, timeoutMs, restartTimeoutMs: options.timeoutMs ?? undefined },
    );
    try {
      return await migration.run();
    } catch (cause) {
      const error = asInterrupted(cause, 'migrateSeal', 'run it again with the same plan');
      throw migration.unfinished === undefined ? error : withUnfinished(error, migration.unfinished);
    }
  });
}
