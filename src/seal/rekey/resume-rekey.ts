import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { withoutAbort } from '../../cluster/report-silence.ts';
import { VaultError } from '../../core/errors.ts';
import { currentScheme } from '../current-scheme.ts';
import { compareKeyGenerations, type KeyMark } from '../key-generation/key-mark.ts';
import { findWorkingShares, thresholdOf } from '../shares/find-working-shares.ts';
import type { ShareIntake, TakenShare } from '../shares/share-intake.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import { nameOfCopies } from '../stores/store-copies.ts';
import {
  rejectChangedPlan,
  rejectCompromisedStore,
  rejectCurrentShares,
  rejectOtherShares,
} from './check-stored-shares.ts';
import { collectAndVerify, correctEntries, withoutCheckCode } from './collect-new-shares.ts';
import { expectNoMigration } from './expect-no-migration.ts';
import { saveAgain } from './new-shares.ts';
import { keepingPending } from './partial-rekey.ts';
import { expectNoOtherRekey, RekeyAttempt, type RekeyCall, unverifiedRekeyAdvice } from './rekey-attempt.ts';
import type { ShareChange } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyOutcome } from './rekey-report.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import {
  canRecognizeShares,
  findCopiesOf,
  presentMark,
  rekeyId,
  type StoreEvidence,
} from './store-evidence.ts';
import { storeIsValidButUnfinished, testOldShares } from './test-old-shares.ts';
import type { Verification } from './verify-new-shares.ts';

/** Resumes a rekey whose key store is not empty. What it says about the store never rests on what holders enter. */
export async function resumeRekey(
  vault: VaultClient,
  plan: ShareChange,
  store: StoreEvidence,
  before: KeyMark,
  call: RekeyCall,
): Promise<RekeyOutcome> {
  const newShares = store.shares.length > 0 ? store.shares : plan.newShares;
  if (newShares === undefined) return await testOldShares(vault, plan, store, call);
  const newIntake = openIntake(newShares, plan.secret_threshold, call, 'new');
  try {
    const pending = await finishRekey(vault, plan, store, newIntake, call);
    if (pending?.outcome === 'refused' && store.mark?.pendingRekey === pending.id && !call.takeOver)
      throw new VaultError(
        'INVALID_REQUEST',
        `${call.where}: the server rejected "newShares" for the pending rekey of ${plan.keyStore?.name}. Run this again with the new shares from that store. ${unverifiedRekeyAdvice}`,
      );
    // An earlier run may have stored part of the keys, even if this one did not get to send its last share.
    const mayBeValid = pending?.outcome === 'unknown';
    return await keepingPending(call, { ...pending, mustStayPending: mayBeValid }, testCall =>
      findOutcome({ vault, plan, store, before, newIntake, pending, mayBeValid }, testCall),
    );
  } finally {
    await newIntake.close();
  }
}

/** What a resumed run knows once it has tried to finish a pending rekey. */
interface ResumedRun {
  readonly vault: VaultClient;
  readonly plan: ShareChange;
  readonly store: StoreEvidence;
  readonly before: KeyMark;
  readonly newIntake: ShareIntake;
  readonly pending: PendingRekey | undefined;
  /** This run has begun a verification, with an unknown result. */
  readonly mayBeValid: boolean;
}

async function findOutcome(run: ResumedRun, call: RekeyCall): Promise<RekeyOutcome> {
  const { vault, plan, store, before, newIntake, pending, mayBeValid } = run;
  const isOfShares = (mark: KeyMark): boolean =>
    pending === undefined ? compareKeyGenerations(mark, before) === 'same' : mark.pendingRekey === pending.id;
  const areValid = async (
    shares: readonly TakenShare[],
    detail: string,
    earlier: RekeyOutcome['earlier'],
  ): Promise<RekeyOutcome> => {
    if (pending?.isOfStore === false) {
      const unproven = `finished the pending rekey: "newShares" are valid. Nothing shows that they are in ${plan.keyStore?.name}`;
      return { ...newSharesAreValid(call, unproven, earlier), isStoreUnproven: true };
    }
    if (store.shares.length === 0) await findCopiesOf(plan.keyStore, shares, isOfShares);
    return newSharesAreValid(call, `${detail}; its shares are in ${nameOfCopies(plan.keyStore)}`, earlier);
  };
  const finishedNow = 'finished the rekey that an earlier run began';
  if (pending?.outcome === 'valid') return await areValid(newIntake.taken, finishedNow, 'stored');
  // The new shares may just have become valid: it is too late to abort.
  const lateCall = mayBeValid ? { ...call, signal: withoutAbort(call.signal) } : call;
  // Holders are not prompted for shares that could not be shown to be the new ones.
  const canTest =
    canRecognizeShares(store) ||
    (mayBeValid && compareKeyGenerations(before, await presentMark(vault, lateCall)) === 'different');
  const verdict = canTest ? await testShares(vault, plan, store, newIntake, lateCall) : 'unclear';
  await newIntake.closeSource();
  if (typeof verdict === 'string')
    return await testOldShares(vault, plan, store, call, {
      isStoreInvalid: verdict === 'store is invalid',
      mayBeValid,
    });
  await rejectOtherShares(plan, verdict, store.checks);
  if (store.isUnfinished && !mayBeValid) return storeIsValidButUnfinished(plan, call);
  // The server stores the number of shares last, so after a rekey that was cut off it may still report the old one.
  const cutOff = store.mark?.pendingRekey === undefined ? undefined : store.mark;
  await rejectChangedPlan(
    plan,
    cutOff === undefined
      ? await currentScheme(vault, lateCall)
      : { secret_shares: cutOff.shares, secret_threshold: cutOff.threshold },
  );
  if (!store.isUnfinished) await rejectCurrentShares(plan, verdict);
  if (mayBeValid) return { ...(await areValid(verdict, finishedNow, 'stored')), isUnconfirmed: true };
  await rejectCompromisedStore(plan, before);
  const outcome = await areValid(verdict, 'an earlier run had finished the rekey', 'finished');
  return { ...outcome, isUnconfirmed: cutOff !== undefined };
}

/** A rekey that was pending, and the result of its verification. */
interface PendingRekey extends Verification {
  readonly id: string;
  /** The server shows only that shares belong to the pending rekey, which may have filled another store. */
  readonly isOfStore: boolean;
}

/**
 * Verifies the new shares of a rekey that is still pending. All of them must be supplied, as in an
 * uninterrupted run. Returns `undefined` if there is none that this run can finish.
 */
async function finishRekey(
  vault: VaultClient,
  plan: ShareChange,
  store: StoreEvidence,
  newIntake: ShareIntake,
  call: RekeyCall,
): Promise<PendingRekey | undefined> {
  const { secret_shares: shares, secret_threshold: threshold } = plan;
  const { node, api, status } = await onActiveNode(vault, call, async leader => {
    const { api } = await rekeyRoutes(leader, call.where, { signal: call.signal, timeoutMs: call.timeoutMs });
    return { node: leader, api, status: await api.status({ signal: call.signal }) };
  });
  if (!status.verification_nonce || status.n !== shares || status.t !== threshold) {
    expectNoOtherRekey(status, call);
    return undefined;
  }
  await rejectChangedPlan(plan, plan);
  const id = rekeyId(status.nonce ?? '');
  const { mark } = store;
  const isOfStore = store.shares.length > 0 || store.checks.length > 0 || mark?.pendingRekey === id;
  if (!isOfStore && (mark?.pendingRekey ?? mark?.generation) !== undefined) {
    if (call.takeOver) return undefined;
    throw new VaultError(
      'INVALID_REQUEST',
      `${call.where}: another rekey is in progress, which did not create the shares in ${plan.keyStore?.name}. ${unverifiedRekeyAdvice}`,
    );
  }
  await expectNoMigration(vault, node, call);
  const verification = await collectAndVerify(newIntake, {
    vault,
    node,
    api,
    plan,
    call,
    state: 'this run has changed nothing, and the rekey still waits for all of the new shares',
    async beforeVerifying() {
      await rejectOtherShares(plan, newIntake.taken, store.checks);
      await saveAgain(plan, { clock: vault.clock, signal: call.signal });
      await expectNoMigration(vault, node, call, { isLast: true });
    },
  });
  return { ...verification, id, isOfStore };
}

/**
 * Tests whether the new shares are valid for the cluster, and if so returns a threshold of them. Returns
 * `unclear` if they may be mistyped or from elsewhere, in which case the store must not be treated as invalid.
 */
async function testShares(
  vault: VaultClient,
  plan: ShareChange,
  { shares, checks }: StoreEvidence,
  intake: ShareIntake,
  call: RekeyCall,
): Promise<readonly TakenShare[] | 'store is invalid' | 'unclear'> {
  const { secret_shares, secret_threshold } = plan;
  await takeShares(intake, secret_threshold, call.onEvent);
  await correctEntries(intake, plan);
  const areChecked =
    intake.taken.length >= secret_threshold && (await withoutCheckCode(intake.taken, checks)).length === 0;
  const ofAnotherKey = areChecked || shares.length > 0 ? 'store is invalid' : 'unclear';
  const attempt = new RekeyAttempt(vault, { secret_shares, secret_threshold }, call);
  try {
    // The plan may have been changed since the shares were created.
    const threshold = await attempt.start();
    const shareThreshold = thresholdOf(intake.taken);
    if (shareThreshold !== undefined && shareThreshold !== threshold) return ofAnotherKey;
    // The check codes rule out a typing error, so a rejection needs no further shares.
    if (areChecked && (await hasPlannedThreshold(plan))) {
      const set = intake.taken.slice(0, threshold);
      return threshold === secret_threshold && (await attempt.submit(set)) === 'accepted'
        ? set
        : ofAnotherKey;
    }
    const found = await findWorkingShares(intake, threshold, set => attempt.submit(set));
    if (found.good !== undefined) return found.good.slice(0, threshold);
    return found.ofAnotherKey || found.ofThreshold !== undefined ? ofAnotherKey : 'unclear';
  } finally {
    await attempt.tryToCancel();
  }
}

async function hasPlannedThreshold({ keyStore, secret_threshold }: ShareChange): Promise<boolean> {
  return (await keyStore?.loadMark?.())?.threshold === secret_threshold;
}
