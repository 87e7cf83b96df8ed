import { type ClusterNode, checkNodes } from '../../cluster/cluster-node.ts';
import { asInterrupted, withUnfinished } from '../../cluster/interrupted.ts';
import { checkTimeLimit } from '../../core/check-number.ts';
import { hasTag } from '../../core/error-tag.ts';
import { isVaultError } from '../../core/errors.ts';
import { readArgument, readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import {
  checkMigrationPlan,
  type MigrateSealOptions,
  migrateSealOptions,
  type SealChange,
  type SealMigrationReport,
  sealChangeOptions,
} from '../../seal/migration/migration-plan.ts';
import { MigrationRun } from '../../seal/migration/migration-run.ts';
import { withReusableShares } from '../../seal/shares/reusable-shares.ts';
import type { BackupStore } from '../backups/backup-store.ts';
import { readBackup } from './read-backup.ts';

export interface SealMigrationPlan extends SealChange {
  /**
   * The store for a backup from before the migration, or `false` if you have a recent one. A server that fails halfway can
   * lose every key. No schedule prunes this backup, and a resumed run takes none.
   */
  readonly backup: BackupStore | false;
}

const planOptions: OptionTable<SealMigrationPlan> = { ...sealChangeOptions, backup: 'value' };

/**
 * Migrates a running cluster to another type of seal, such as from Shamir to auto-unseal or back. It restarts
 * every node twice: first with both seals configured, and then with only the new one. The key shares stay the
 * same.
 *
 * All nodes need the same key for the new seal. If it is interrupted, run it again with the same plan. For a
 * rollback, swap `from` and `to`.
 *
 * See `docs/configuration.md#migrate-the-seal`.
 *
 * Request: `sys/seal-status`, `sys/leader`, `sys/unseal`, `sys/step-down`, `sys/wrapping/wrap`, `sys/health`,
 * `sys/internal/ui/mounts`, `sys/host-info`, and those of {@link rehearseShares}.
 * Permissions: read on `sys/storage/raft/configuration`, update and sudo on `sys/step-down`, and what
 * {@link rehearseShares} and `takeBackup` need. Retries: reads only; run it again to continue.
 *
 * @param nodes - All members of the cluster, each with a client that has the token.
 * @throws {@link VaultError} if a check fails, or `NOT_CONVERGED` with the state of the nodes.
 *
 * @example
 * ```ts
 * declare function deploy(id: string, keepPreviousSeal: boolean): Promise<void>;
 *
 * await migrateSeal(nodes, {
 *   from: 'shamir',
 *   to: 'transit',
 *   shares,
 *   backup: backupFolder('backups'),
 *   restart: ({ id }, { keepPreviousSeal }) => deploy(id, keepPreviousSeal),
 * });
 * ```
 */
export async function migrateSeal(
  nodes: readonly ClusterNode[],
  plan: SealMigrationPlan,
  options: MigrateSealOptions = {},
): Promise<SealMigrationReport> {
  checkNodes(nodes);
  checkMigrationPlan(plan);
  const { backup: store, ...ownPlan } = readArgument('migrateSeal', 'plan', plan, planOptions);
  const backup = readBackup(store, 'migration');
  const own = readOptions('migrateSeal', options, migrateSealOptions, arguments[3]);
  const timeoutMs = checkTimeLimit('timeoutMs', own.timeoutMs ?? 120_000);
  return await withReusableShares(ownPlan.shares, async (shares = ownPlan.shares) => {
    const migration = new MigrationRun(
      // Two runs must choose the same node, or together they could stop a majority.
      nodes.toSorted((one, other) => (one.id < other.id ? -1 : 1)),
      { ...ownPlan, shares },
      { ...own, backup, timeoutMs, restartTimeoutMs: own.timeoutMs ?? undefined },
    );
    try {
      return await migration.run();
    } catch (cause) {
      // This error comes when every node has migrated, so it must not advise another run.
      if (isVaultError(cause, 'SHARES_REJECTED') && hasTag(cause, 'says-valid-shares')) throw cause;
      const error = asInterrupted(cause, 'migrateSeal', 'run it again with the same plan');
      throw migration.unfinished === undefined ? error : withUnfinished(error, migration.unfinished);
    }
  });
}
