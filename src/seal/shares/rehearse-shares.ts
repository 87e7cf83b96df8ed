import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { RekeyStatus } from '../../sys/key-routes.ts';
import { ceremonyCall, ceremonyOptions } from '../ceremony.ts';
import type { CeremonyListener } from '../ceremony-event.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import { explainRejection } from '../rejection.ts';
import { expectNoOtherRekey, RekeyAttempt, type RekeyCall } from '../rekey/rekey-attempt.ts';
import { withRekeyPermission } from '../rekey/rekey-routes.ts';
import { findWorkingShares, partitionShares } from './find-working-shares.ts';
import type { ShareIntake, TakenShare } from './share-intake.ts';
import type { ShareSource } from './share-source.ts';
import { openIntake, takeShares } from './take-shares.ts';

export interface RehearseOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: CeremonyListener | undefined;
  /** How long to wait for an active node. Default 60,000, and 10,000 for a client of a single node. */
  readonly timeoutMs?: number | undefined;
  /**
   * Cancels a rekey that is already in progress. Without this option, such a rekey is an error. If its verification
   * was cut off, finish it with `rekeyCluster` instead, because it may have stored part of its keys.
   */
  readonly takeOver?: boolean | undefined;
}

/**
 * The result of {@link rehearseShares}. Shares are identified by holder, or by a position such as
 * `shares[0]`.
 */
export interface Rehearsal {
  /** The holders whose shares are valid for the cluster. It is empty if all shares belong to another key. */
  readonly proven: readonly string[];
  /**
   * The holders whose shares are invalid: mistyped, truncated, duplicated, from another cluster, or older
   * than the last rekey.
   */
  readonly wrong: readonly string[];
}

/**
 * Verifies each of these key shares against the running cluster. It changes nothing and leaves no rekey
 * pending.
 *
 * The server checks a threshold of the shares, through a rekey that is cancelled before it takes effect. The
 * other shares are then checked locally against that set. With auto-unseal, it verifies the recovery keys.
 *
 * Request: `sys/rotate/root/*` on OpenBao, `sys/rekey/*` on Vault.
 * Permissions: on OpenBao create, read, update and delete on
 * `sys/rotate/root/*`; on Vault none before 2.0. Retries: as a new attempt, if the leader changes.
 *
 * @param shares - All available shares, and at least the threshold. An async source is read to its end.
 * @throws {@link InvalidInputError} before any share is sent, when there are too few shares, or when an array
 *   has a malformed or duplicate share.
 * @throws {@link SharesRejectedError} when no combination works, so that nothing is known about any single
 *   share.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { rehearseShares } from '@org/vault-lifecycle/lifecycle';
 * import { promptShares } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * const rehearsal = await rehearseShares(vault, promptShares({ threshold: 3 }));
 * console.log(rehearsal);
 * ```
 */
export async function rehearseShares(
  source: ClientOrSession<VaultClient>,
  shares: ShareSource,
  options: RehearseOptions = {},
): Promise<Rehearsal> {
  rejectExtra('rehearseShares', arguments[3]);
  const vault = clientOf(source);
  const call = ceremonyCall(vault, 'rehearseShares', options, ceremonyOptions);
  const state = (): string =>
    'This call has changed no share. Log in again, and run this again with "takeOver"';
  return await withRekeyPermission(vault, call, state, status => rehearse(vault, shares, status, call));
}

async function rehearse(
  vault: VaultClient,
  shares: ShareSource,
  status: RekeyStatus,
  call: RekeyCall,
): Promise<Rehearsal> {
  const seal = await currentScheme(vault, call);
  const intake = openIntake(shares, seal.secret_threshold, call);
  const attempt = new RekeyAttempt(vault, seal, call);
  try {
    expectNoOtherRekey(status, call);
    await takeShares(intake, seal.secret_shares, call.onEvent, seal.secret_threshold);
    if (intake.taken.length < seal.secret_threshold) throw intake.tooFew();
    const found = await findWorkingShares(intake, seal.secret_threshold, chosen => attempt.submit(chosen));
    await attempt.cancel();
    if (found.good !== undefined)
      return await judgeShares(intake, found.good.slice(0, seal.secret_threshold));
    if (found.ofAnotherKey) return { proven: [], wrong: [...intake.taken.map(nameOf), ...intake.rejected] };
    const why = explainRejection(intake.taken.length, seal.secret_threshold, found);
    const node = vault.nodes[0] as string;
    throw new SharesRejectedError(node, `rehearseShares: the server rejected the shares: ${why}`, {
      cause: attempt.rejection,
    });
  } catch (error) {
    await attempt.tryToCancel();
    throw error;
  } finally {
    await intake.close();
  }
}

/** Checks all shares against a proven set. A share counts as wrong only after its holder could retype it. */
async function judgeShares(intake: ShareIntake, proven: readonly TakenShare[]): Promise<Rehearsal> {
  for (;;) {
    const { good, wrong } = partitionShares(proven, intake.taken);
    if (!(await intake.retype(wrong, 'this share is mistyped, or from another set')))
      return { proven: good.map(nameOf), wrong: [...wrong.map(nameOf), ...intake.rejected] };
  }
}

const nameOf = ({ name }: { readonly name: string }): string => name;
