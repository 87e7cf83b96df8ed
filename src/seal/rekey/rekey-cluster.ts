import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { notify } from '../../core/notify.ts';
import { ceremonyCall } from '../ceremony.ts';
import type { CeremonyListener } from '../ceremony-event.ts';
import { readClusterMark } from '../marks/read-cluster-mark.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';
import { completeReport } from './complete-report.ts';
import { sharesOf } from './new-shares.ts';
import { checkRekeyPlan, type RekeyPlan } from './rekey-plan.ts';
import type { RekeyReport } from './rekey-report.ts';
import { withRekeyRights } from './rekey-routes.ts';
import { type RekeyProgress, type RekeyRun, replaceShares } from './rekey-run.ts';

export type { RekeyPlan } from './rekey-plan.ts';
export type { RekeyReport } from './rekey-report.ts';

export interface RekeyOptions {
  /** Ends the rekey until the verification of the new shares begins. After that, the result says which set is valid. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: CeremonyListener | undefined;
  readonly onProgress?: ((progress: RekeyProgress) => void) | undefined;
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
 * Read `nextSteps`: older backups, and nodes that were stopped, still need the old shares.
 *
 * Run it again with the same plan after a crash: it finds the new shares in `keyStore`, finishes the rekey if the cluster
 * still waits for it, and returns which set is valid. `valid: 'old'` means that the new shares never became valid; start
 * again with an empty key store. With a KMS seal it replaces the recovery keys.
 *
 * Wire: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault. Token: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0. Retried: as a new attempt, until new shares exist.
 *
 * @param source - knows all nodes.
 * @throws {@link InvalidInputError} for a plan that cannot work, before anything is changed.
 * @throws {@link VaultError} `PERMISSION_DENIED` when the token expires meanwhile. The message says which set is valid.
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
  source: ClientOrSession<VaultClient>,
  plan: RekeyPlan,
  options: RekeyOptions = {},
): Promise<RekeyReport> {
  const vault = clientOf(source);
  checkRekeyPlan(plan, options);
  const call = ceremonyCall(vault, where, options);
  const stored = (plan.pgp_keys ?? []).length > 0 ? [] : sharesOf(await plan.keyStore?.load());
  checkStoreScheme(plan.keyStore, plan); // a store that was still opening may have its scheme now
  const { signal, onProgress } = call;
  const run = await onActiveNode(
    vault,
    call,
    async (leader): Promise<RekeyRun> => ({
      vault,
      plan,
      call,
      before: await readClusterMark(leader, signal),
      isRaft: (await leader.sys.sealStatus({ signal })).storage_type === 'raft',
      report: progress => notify(onProgress, { ...progress, total: 2 }),
      mayBeValid: false,
    }),
  );
  run.report({ step: 'started', done: 0 });
  const outcome = await withRekeyRights(
    vault,
    call,
    () => stateOf(run),
    () => replaceShares(run, stored),
  );
  const report = await completeReport(run, outcome);
  run.report({ step: 'finished', done: 2 });
  return report;
}

function stateOf({ mayBeValid }: RekeyRun): string {
  const valid = mayBeValid
    ? 'Either set of shares may be valid: keep both'
    : 'The old shares are still valid';
  return `${valid}. Log in again, and run the same plan with "takeOver"`;
}
