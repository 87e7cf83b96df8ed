import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import type { RekeyResult } from '../../sys/key-routes.ts';
import type { CeremonyListener } from '../ceremony-event.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import { explainRejection } from '../rejection.ts';
import { findWorkingShares } from '../shares/find-working-shares.ts';
import { writeShareDate } from '../shares/share-date.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';
import { untilReplicated } from '../until-replicated.ts';
import { checkAllCame, handOver, readBack, sharesOf } from './new-shares.ts';
import { RekeyAttempt, type RekeyCall } from './rekey-attempt.ts';
import { checkRekeyPlan, type RekeyPlan } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyReport } from './rekey-report.ts';
import { judgeByOldShares, resumeRekey } from './resume-rekey.ts';
import { opensCluster, stopIfAborted, verifyNewShares } from './verify-new-shares.ts';

export type { RekeyPlan } from './rekey-plan.ts';
export type { RekeyReport } from './rekey-report.ts';

export interface RekeyOptions {
  /** Ends the rekey until the verification of the new shares begins. After that, the result says which set is valid. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: CeremonyListener | undefined;
  /** How long to wait for an active node, each time one is needed. Default 60 000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels a rekey that was left open, for example by an earlier run that was killed. Without it, that is an error. */
  readonly takeOver?: boolean | undefined;
}

const where = 'rekeyCluster';

/**
 * Replaces the key shares of a cluster, and says which set opens it.
 *
 * The new shares are stored before they become valid, and the old ones stay valid until the new ones were read back and
 * proven. At every moment one complete set works. Nodes that are open stay open, and clients notice nothing.
 *
 * Run it again with the same plan after a crash: it finds the new shares in `keyStore`, finishes the rekey if the cluster
 * still waits for it, and returns which set is valid. `valid: 'old'` means that the new shares never became valid; start
 * again with an empty place. With a KMS seal it replaces the recovery keys.
 *
 * Wire: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault. Token: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0. Retried: as a new attempt, until new shares exist.
 *
 * @param vault - knows all nodes.
 * @throws {@link InvalidInputError} for a plan that cannot work, before anything is sent.
 * @throws {@link SharesRejectedError} when the current shares do not work. Nothing has changed then.
 * @throws {@link VaultError} `KEYS_NOT_HANDED_OVER` when the new shares could not be stored; the old ones are valid.
 * `NOT_CONVERGED` when the cluster is down, so that nobody can tell: both sets are stored, run it again. Also when
 * only the holders can read what is in `keyStore` and `shares` do not work: run it again with `newShares`.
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
  vault: VaultClient,
  plan: RekeyPlan,
  options: RekeyOptions = {},
): Promise<RekeyReport> {
  checkRekeyPlan(plan);
  const call = { ...options, where };
  const report = await replaceShares(vault, plan, call);
  if (report.valid === 'new') await untilReplicated(vault, where);
  if (report.valid === 'new' && plan.datePolicy !== undefined) {
    try {
      await writeShareDate(vault, plan.datePolicy);
    } catch (error) {
      const detail = messageOf(error);
      notify(call.onEvent, { type: 'step', step: 'date-not-recorded', detail });
    }
  }
  return report;
}

async function replaceShares(vault: VaultClient, plan: RekeyPlan, call: RekeyCall): Promise<RekeyReport> {
  const stored = (plan.pgp_keys ?? []).length > 0 ? [] : sharesOf(await plan.keyStore?.load());
  if (stored.length > 0) return await resumeRekey(vault, plan, stored, call);
  try {
    await plan.keyStore?.prepare();
  } catch (error) {
    if (!isVaultError(error) || error.name !== 'KeysExistError') throw error;
    // An earlier run stored new shares there, and only their holders can read them.
    if (plan.newShares !== undefined) return await resumeRekey(vault, plan, plan.newShares, call);
    return await judgeByOldShares(vault, plan, call);
  }
  checkStoreScheme(plan.keyStore, plan); // stores that were still opening have their scheme now

  const { secret_threshold: threshold, byKms } = await currentScheme(vault, call);
  const old = openIntake(plan.shares, threshold, call);
  const { secret_shares, secret_threshold, pgp_keys } = plan;
  const attempt = new RekeyAttempt(vault, { secret_shares, secret_threshold, pgp_keys }, call);
  try {
    await takeShares(old, threshold, call.onEvent);
    if (old.taken.length < threshold) throw old.tooFew();
    const found = await findWorkingShares(old, threshold, set => attempt.submit(set));
    if (found.good === undefined) {
      const why = explainRejection(old.taken.length, threshold, found);
      const message = `${where}: the server refused the key that the current shares make: ${why}; nothing has changed`;
      throw new SharesRejectedError(vault.nodes[0] as string, message, { cause: attempt.refusal });
    }
    await old.close();
    const made = attempt.result as RekeyResult;
    await handOver(plan, made, byKms);
    const detail = `${made.keys.length} new shares; the old ones are still valid`;
    notify(call.onEvent, { type: 'step', step: 'new-shares-stored', detail });
    return await putInForce(vault, plan, plan.newShares ?? (await readBack(plan, made)), attempt, call);
  } finally {
    await old.close();
    await attempt.tryToCancel();
  }
}

/** Proves the new shares to the server, which makes them valid, and finds out what is true when the answer is lost. */
async function putInForce(
  vault: VaultClient,
  plan: RekeyPlan,
  source: ShareSource,
  attempt: RekeyAttempt,
  call: RekeyCall,
): Promise<RekeyReport> {
  const fresh = openIntake(source, plan.secret_threshold, call);
  try {
    await takeShares(fresh, plan.secret_shares, call.onEvent);
    checkAllCame(fresh.taken, plan);
    const set = fresh.taken.slice(0, plan.secret_threshold);
    stopIfAborted(call);
    const outcome = await verifyNewShares(attempt.api, set);
    const done = 'the new shares were proven and are valid';
    if (outcome === 'valid') return newSharesAreValid(call, done);
    if (outcome === 'refused') {
      throw new SharesRejectedError(
        vault.nodes[0] as string,
        `${where}: the server did not accept the new shares that were read back: one is mistyped, or the leader changed. The old shares are still valid`,
      );
    }
    await attempt.tryToCancel();
    // The new shares may be valid by now: it is too late to abort.
    if (await opensCluster(vault, set, { ...call, signal: undefined })) return newSharesAreValid(call, done);
    return {
      valid: 'old',
      detail: 'the leader changed before the new shares became valid; start again with an empty place',
    };
  } finally {
    await fresh.close();
  }
}
