import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { reportSilence } from '../../cluster/report-silence.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { hasTag } from '../../core/error-tag.ts';
import { isVaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { ceremonyCall, ceremonyOptions } from '../ceremony.ts';
import type { CeremonyListener, Reporting } from '../ceremony-event.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';
import { readClusterAddresses } from './cluster-addresses.ts';
import { completeReport } from './complete-report.ts';
import { sharesOf } from './new-shares.ts';
import { noRestartAdvice } from './partial-rekey.ts';
import { checkRekeyPlan, type RekeyPlan } from './rekey-plan.ts';
import type { RekeyReport } from './rekey-report.ts';
import { withRekeyPermission } from './rekey-routes.ts';
import { type RekeyProgress, type RekeyRun, replaceShares } from './rekey-run.ts';
import { hasUnsettledRekey } from './store-evidence.ts';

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
   * How long to wait for an active node, each time one is needed. Default 60,000, and 10,000 for a client of a
   * single node.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Cancels a rekey that is already in progress, such as one that a killed run left behind. Without this
   * option, such a rekey is an error. If its verification was cut off, run its plan without this option first,
   * because a rekey that has stored part of its keys can be finished only while it is pending.
   */
  readonly takeOver?: boolean | undefined;
}

const rekeyOptions: OptionTable<RekeyOptions> = { ...ceremonyOptions, onProgress: 'callback' };

const where = 'rekeyCluster';
const rerunAdvice: string = `keep both sets of shares, and run the same plan again. ${noRestartAdvice}`;
const started: RekeyProgress = { step: 'started', done: 0, total: 2 };

/**
 * Replaces the key shares of a cluster, or its recovery keys, without downtime, and reports which set is
 * valid. The old shares stay valid until the new ones have been stored, read back and verified.
 *
 * Take a backup first. Keep the old shares, because older backups and stopped nodes still need them. After an
 * interruption, keep the key store too, restart no node, and run the same plan again.
 *
 * See `docs/keys.md#rekey`.
 *
 * Request: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault.
 * Permissions: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0. Retries: as a new attempt, until new shares exist.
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
  const call = ceremonyCall(vault, where, options, rekeyOptions);
  checkRekeyPlan(plan);
  return await reportSilence(call, started, (signal, onProgress) =>
    rekey(vault, plan, { ...call, signal, onProgress }),
  );
}

async function rekey(
  vault: VaultClient,
  plan: RekeyPlan,
  options: Reporting<RekeyOptions>,
): Promise<RekeyReport> {
  let progress = started;
  const onFailure = ({ message: problem }: Error): void =>
    notify(options.onProgress, { ...progress, problem });
  const call = { ...options, where, onFailure };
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
      leader,
      before: await readKeyGeneration(leader, signal),
      addresses: await readClusterAddresses(vault, leader, signal),
      isRaft: (await leader.sys.sealStatus({ signal })).storage_type === 'raft',
      report(next) {
        progress = { ...next, total: 2 };
        notify(onProgress, progress);
      },
      mayBeValid: false,
    }),
  ).catch(async (error: unknown) => {
    // A rekey that has stopped halfway can be the reason why there is no active node.
    if (!(await hasUnsettledRekey(plan.keyStore))) throw error;
    throw withUnfinished(error, `The rekey may be unfinished: ${rerunAdvice}`);
  });
  run.report({ step: 'started', done: 0 });
  const state = (): string =>
    run.mayBeValid
      ? `Either set of shares may be valid. Log in again, ${rerunAdvice}`
      : 'The old shares are still valid. Log in again, and run the same plan with "takeOver"';
  const outcome = await withRekeyPermission(vault, call, state, status =>
    replaceShares(run, stored, status),
  ).catch((error: unknown) => {
    // These errors say themselves what has become of the shares.
    if (isVaultError(error, 'INVALID_INPUT') || isVaultError(error, 'SHARES_REJECTED')) throw error;
    if (hasTag(error, 'says-valid-shares')) throw error;
    if (run.mayBeValid) throw withUnfinished(error, `The rekey may be unfinished: ${rerunAdvice}`);
    throw withUnfinished(
      error,
      progress.done > 0
        ? 'The rekey may be unfinished: keep both sets of shares, and run the same plan again'
        : 'This run has replaced no share',
    );
  });
  const report = await completeReport(run, outcome);
  run.report({ step: 'finished', done: 2 });
  return report;
}
