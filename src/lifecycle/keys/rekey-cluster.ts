import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { readArgument, rejectExtra } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { checkRekeyPlan, type ShareChange, shareChangeOptions } from '../../seal/rekey/rekey-plan.ts';
import type { RekeyReport } from '../../seal/rekey/rekey-report.ts';
import { type RekeyOptions, runRekey } from '../../seal/rekey/run-rekey.ts';
import type { BackupStore } from '../backups/backup-store.ts';
import { readBackup } from './read-backup.ts';

export interface RekeyPlan extends ShareChange {
  /**
   * The store for a backup from before the rekey, or `false` if you have a recent one. Required with raft and a Shamir
   * seal, where a server that fails halfway can lose every key. No schedule prunes it, and a resumed run takes none.
   */
  readonly backup?: BackupStore | false | undefined;
}

const planOptions: OptionTable<RekeyPlan> = { ...shareChangeOptions, backup: 'value' };

/**
 * Replaces the key shares of a cluster, or its recovery keys, without downtime, and reports which set is
 * valid. The old shares stay valid until the new ones have been stored, read back and verified.
 *
 * Keep the old shares, because older backups and stopped nodes still need them. After an interruption, keep the
 * key store too, restart no node, and run the same plan again.
 *
 * See `docs/keys.md#rekey`.
 *
 * Request: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault.
 * Permissions: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0; and those of `takeBackup`. Retries: as a new attempt, until new shares exist.
 *
 * @param source - A client or session that has the addresses of all nodes.
 * @throws {@link SharesRejectedError} if the current shares do not work.
 * @throws {@link VaultError} `KEYS_NOT_HANDED_OVER` if the new shares could not be stored, or `NOT_CONVERGED`
 *   if no set is proven.
 *
 * @example
 * ```ts
 * const { valid, nextSteps } = await rekeyCluster(vault, {
 *   shares: promptShares({ threshold: 3 }),
 *   secret_shares: 5,
 *   secret_threshold: 3,
 *   keyStore: await keyFile('new-keys.json'),
 *   backup: backupFolder('backups'),
 * });
 * if (valid === 'new') console.log(nextSteps);
 * ```
 */
export async function rekeyCluster(
  source: ClientOrSession<VaultClient>,
  plan: RekeyPlan,
  options: RekeyOptions = {},
): Promise<RekeyReport> {
  rejectExtra('rekeyCluster', arguments[3]);
  const vault = clientOf(source);
  const { backup } = readArgument('rekeyCluster', 'plan', plan, planOptions);
  checkRekeyPlan(plan);
  // The run keeps the caller's own plan, because `onKeys` may set its `newShares`.
  return await runRekey(vault, plan, readBackup(backup, 'rekey'), options);
}
