import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { reportSilence } from '../../cluster/report-silence.ts';
import { hasTag } from '../../core/error-tag.ts';
import { isVaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import type { OptionTable } from '../../core/options/table.ts';
import type { BackupStep } from '../backup-step.ts';
import { ceremonyCall, ceremonyOptions } from '../ceremony.ts';
import type { CeremonyListener, Reporting } from '../ceremony-event.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';
import { completeReport } from './complete-report.ts';
import { sharesOf } from './new-shares.ts';
import { noRestartAdvice } from './partial-rekey.ts';
import type { ShareChange } from './rekey-plan.ts';
import type { RekeyReport } from './rekey-report.ts';
import { withRekeyPermission } from './rekey-routes.ts';
import { type RekeyProgress, type RekeyRun, replaceShares } from './rekey-run.ts';
import { hasUnsettledRekey } from './store-evidence.ts';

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
   * option, such a rekey is an error. If its verification was cut off, run its plan without this option first.
   * That finishes a rekey that has stored part of its keys, or cancels it if no share can finish it any more.
   */
  readonly takeOver?: boolean | undefined;
}

const rekeyOptions: OptionTable<RekeyOptions> = { ...ceremonyOptions, onProgress: 'callback' };

const where = 'rekeyCluster';
const rerunAdvice: string = `keep both sets of shares, and run the same plan again. ${noRestartAdvice}`;
const started: RekeyProgress = { step: 'started', done: 0, total: 2 };

/** Runs a plan that has been checked. */
export async function runRekey(
  vault: VaultClient,
  plan: ShareChange,
  backup: BackupStep,
  options: RekeyOptions,
): Promise<RekeyReport> {
  const call = ceremonyCall(vault, where, options, rekeyOptions);
  return await reportSilence(call, started, (signal, onProgress) =>
    rekey(vault, plan, backup, { ...call, signal, onProgress }),
  );
}

async function rekey(
  vault: VaultClient,
  plan: ShareChange,
  backup: BackupStep,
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
      backup,
      call,
      leader,
      before: await readKeyGeneration(leader, signal),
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
      : 'This run has replaced no share. Log in again, and run the same plan with "takeOver"';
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
