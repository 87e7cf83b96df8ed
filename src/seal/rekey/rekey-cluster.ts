import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { isVaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { ceremonyCall } from '../ceremony.ts';
import type { CeremonyListener } from '../ceremony-event.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';
import { completeReport } from './complete-report.ts';
import { oldSharesStillValid, sharesOf } from './new-shares.ts';
import { checkRekeyPlan, type RekeyPlan } from './rekey-plan.ts';
import type { RekeyReport } from './rekey-report.ts';
import { withRekeyPermission } from './rekey-routes.ts';
import { type RekeyProgress, type RekeyRun, replaceShares } from './rekey-run.ts';

export type { RekeyPlan } from './rekey-plan.ts';
export type { RekeyReport } from './rekey-report.ts';

export interface RekeyOptions {
  /**
   * Aborts the rekey, up to the point where verification of the new shares begins. After that, the result
   * says which set is valid.
   */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: CeremonyListener | undefined;
  readonly onProgress?: ((progress: RekeyProgress) => void) | undefined;
  /**
   * How long to wait for an active node, each time one is needed. Default 60 000, and 10 000 for a client of a
   * single node.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Cancels a rekey that is already in progress, such as one that a killed run left behind. Without this
   * option, such a rekey is an error.
   */
  readonly takeOver?: boolean | undefined;
}

const where = 'rekeyCluster';

/**
 * Replaces the key shares of a cluster, and reports which set is valid afterwards.
 *
 * The new shares are stored before they become valid, and the old ones stay valid until the new ones have
 * been read back and verified. One complete set works at every moment. Unsealed nodes stay unsealed, and
 * clients are not affected.
 *
 * Read `nextSteps`: older backups, and nodes that were stopped, still need the old shares. A running standby
 * loads a new threshold only when it restarts or becomes the leader, so if you seal one manually, restart it
 * before you unseal it.
 *
 * Aborting the first run cancels the rekey. Aborting a resumed run leaves it pending, so the stored shares can
 * still become valid. Keep the key store in both cases.
 *
 * After a crash, run it again with the same plan. It finds the new shares in `keyStore`, finishes the rekey
 * if that is still pending, and reports which set is valid. `valid: 'old'` means that the new shares never
 * became valid, so start again with an empty key store. With auto-unseal, it replaces the recovery keys.
 *
 * If only holders can decrypt `keyStore`, what they enter does not show what it holds. A resumed run reports
 * `new` or `old` only if the store's check codes or its mark prove it, or if the run itself completes a pending
 * rekey. PGP shares have no check codes. The mark records a cancelled rekey, and the key generation if the token
 * may take snapshots. If nothing proves the outcome, rehearse the new shares: if they work, the rekey has
 * finished, and otherwise you start again with an empty key store.
 *
 * Wire: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault. Token: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0. Retried: as a new attempt, until new shares exist.
 *
 * @param source - A client or session that has the addresses of all nodes.
 * @throws {@link InvalidInputError} for a plan that cannot work, before anything is changed.
 * @throws {@link VaultError} `PERMISSION_DENIED` when the token expires during the rekey. The message says
 *   which set is valid. Log in, and retry with `takeOver`.
 * @throws {@link SharesRejectedError} when the current shares do not work. Nothing was changed.
 * @throws {@link VaultError} `KEYS_NOT_HANDED_OVER` when the new shares could not be stored; the old ones
 *   stay valid. `NOT_CONVERGED` when the cluster is down and the outcome is unknown: both sets are stored, so
 *   run it again. It is also thrown when only the holders can decrypt `keyStore` and nothing shows whether
 *   its shares are valid: the message says how to test them.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { rekeyCluster } from '@org/vault-lifecycle/lifecycle';
 * import { keyFile, promptShares } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const { valid } = await rekeyCluster(vault, {
 *   shares: promptShares({ threshold: 3 }),
 *   secret_shares: 5,
 *   secret_threshold: 3,
 *   keyStore: await keyFile('new-keys.json'),
 * });
 * console.log(`the ${valid} shares open the cluster`);
 * ```
 */
export async function rekeyCluster(
  source: ClientOrSession<VaultClient>,
  plan: RekeyPlan,
  options: RekeyOptions = {},
): Promise<RekeyReport> {
  const vault = clientOf(source);
  checkRekeyPlan(plan, options);
  let progress: RekeyProgress = { step: 'started', done: 0, total: 2 };
  const onFailure = ({ message: problem }: Error): void =>
    notify(options.onProgress, { ...progress, problem });
  const call = { ...ceremonyCall(vault, where, options), onFailure };
  const stored = (plan.pgp_keys ?? []).length > 0 ? [] : sharesOf(await plan.keyStore?.load());
  checkStoreScheme(plan.keyStore, plan); // A store that has just opened has a scheme to check.
  const { signal, onProgress } = call;
  const run = await onActiveNode(
    vault,
    call,
    async (leader): Promise<RekeyRun> => ({
      vault,
      plan,
      call,
      before: await readKeyGeneration(leader, signal),
      isRaft: (await leader.sys.sealStatus({ signal })).storage_type === 'raft',
      report(next) {
        progress = { ...next, total: 2 };
        notify(onProgress, progress);
      },
      mayBeValid: false,
    }),
  );
  run.report({ step: 'started', done: 0 });
  const state = (): string => `${validShares(run)}. Log in again, and run the same plan with "takeOver"`;
  const outcome = await withRekeyPermission(vault, call, state, status =>
    replaceShares(run, stored, status),
  ).catch((error: unknown) => {
    // These errors say themselves what has become of the shares.
    if (isVaultError(error, 'INVALID_INPUT') || isVaultError(error, 'SHARES_REJECTED')) throw error;
    if (isVaultError(error) && [state(), oldSharesStillValid].some(text => error.message.includes(text)))
      throw error;
    throw withUnfinished(
      error,
      run.mayBeValid || progress.done > 0
        ? 'The rekey may be unfinished: keep both sets of shares, and run the same plan again'
        : 'This run has replaced no share',
    );
  });
  const report = await completeReport(run, outcome);
  run.report({ step: 'finished', done: 2 });
  return report;
}

function validShares({ mayBeValid }: RekeyRun): string {
  return mayBeValid ? 'Either set of shares may be valid: keep both' : 'The old shares are still valid';
}
