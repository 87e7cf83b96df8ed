import type { VaultClient } from '../../client.ts';
import { activeNode, onActiveNode } from '../../cluster/active-node.ts';
import { withoutAbort } from '../../cluster/report-silence.ts';
import { VaultError } from '../../core/errors.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import { compareKeyGenerations, type KeyMark } from '../key-generation/key-mark.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import { findWorkingShares, thresholdOf } from '../shares/find-working-shares.ts';
import type { ShareIntake, TakenShare } from '../shares/share-intake.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import { nameOfCopies } from '../stores/store-copies.ts';
import {
  hasCurrentShares,
  rejectChangedPlan,
  rejectCompromisedStore,
  rejectCurrentShares,
  rejectOtherShares,
} from './check-stored-shares.ts';
import { collectAndVerify, correctEntries, withoutCheckCode } from './collect-new-shares.ts';
import { expectNoMigration } from './expect-no-migration.ts';
import { saveAgain } from './new-shares.ts';
import { expectNoOtherRekey, RekeyAttempt, type RekeyCall } from './rekey-attempt.ts';
import type { RekeyPlan } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyOutcome } from './rekey-report.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import {
  findCopiesOf,
  readStoreEvidence,
  recordCancellation,
  rekeyId,
  type StoreEvidence,
} from './store-evidence.ts';
import type { Verification } from './verify-new-shares.ts';

/** Resumes a rekey whose key store is not empty. What it says about the store never rests on what holders enter. */
export async function resumeRekey(
  vault: VaultClient,
  plan: RekeyPlan,
  store: StoreEvidence,
  before: KeyMark,
  call: RekeyCall,
): Promise<RekeyOutcome> {
  const wereRead = store.shares.length > 0;
  const newShares = wereRead ? store.shares : plan.newShares;
  if (newShares === undefined) return await testOldShares(vault, plan, store, call);
  const newIntake = openIntake(newShares, plan.secret_threshold, call, 'new');
  try {
    const pending = await finishRekey(vault, plan, store, newIntake, call);
    const isOfShares = (mark: KeyMark): boolean =>
      pending === undefined
        ? compareKeyGenerations(mark, before) === 'same'
        : mark.pendingRekey === pending.id;
    const areValid = async (
      shares: readonly TakenShare[],
      detail: string,
      earlier: RekeyOutcome['earlier'],
    ): Promise<RekeyOutcome> => {
      if (pending?.isOfStore === false) {
        const unproven = `finished the pending rekey: "newShares" are valid. Nothing shows that they are in ${plan.keyStore?.name}`;
        return { ...newSharesAreValid(call, unproven, earlier), isStoreUnproven: true };
      }
      if (!wereRead) await findCopiesOf(plan.keyStore, shares, isOfShares);
      return newSharesAreValid(call, `${detail}; its shares are in ${nameOfCopies(plan.keyStore)}`, earlier);
    };
    const finishedNow = 'finished the rekey that an earlier run began';
    if (pending?.outcome === 'valid') return await areValid(newIntake.taken, finishedNow, 'stored');
    if (pending?.outcome === 'refused' && store.mark?.pendingRekey === pending.id && !call.takeOver)
      throw new VaultError(
        'INVALID_REQUEST',
        `${call.where}: the server rejected "newShares" for the pending rekey of ${plan.keyStore?.name}. Run this again with the new shares from that store, or set "takeOver" to cancel the rekey`,
      );
    const mayBeValid = pending?.outcome === 'unknown';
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
    await rejectChangedPlan(plan, await currentScheme(vault, lateCall));
    await rejectCurrentShares(plan, verdict);
    if (mayBeValid) return await areValid(verdict, finishedNow, 'stored');
    await rejectCompromisedStore(plan, before);
    return await areValid(verdict, 'an earlier run had finished the rekey', 'finished');
  } finally {
    await newIntake.close();
  }
}

/** Returns whether shares that the cluster accepts can be shown to be the store's. */
function canRecognizeShares({ shares, checks, generation }: StoreEvidence): boolean {
  return shares.length > 0 || checks.length > 0 || generation === 'same';
}

async function presentMark(vault: VaultClient, call: RekeyCall): Promise<KeyMark> {
  return await readKeyGeneration(await activeNode(vault, call), call.signal);
}

/** A rekey that was pending, and the result of its verification. */
interface PendingRekey {
  readonly id: string;
  /** The server shows only that shares belong to the pending rekey, which may have filled another store. */
  readonly isOfStore: boolean;
  readonly outcome: Verification;
}

/**
 * Verifies the new shares of a rekey that is still pending. All of them must be supplied, as in an
 * uninterrupted run. Returns `undefined` if there is none that this run can finish.
 */
async function finishRekey(
  vault: VaultClient,
  plan: RekeyPlan,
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
      `${call.where}: another rekey is in progress, which did not create the shares in ${plan.keyStore?.name}; it has changed no share. If nobody is working on it, set "takeOver" to cancel it`,
    );
  }
  await expectNoMigration(vault, node, call);
  const outcome = await collectAndVerify(newIntake, {
    api,
    plan,
    call,
    state: 'nothing was changed, and the rekey still waits for all of the new shares',
    async beforeVerifying() {
      await rejectOtherShares(plan, newIntake.taken, store.checks);
      await saveAgain(plan, { clock: vault.clock, signal: call.signal });
      await expectNoMigration(vault, node, call, { isLast: true });
    },
  });
  return { id, isOfStore, outcome };
}

/**
 * Tests whether the new shares are valid for the cluster, and if so returns a threshold of them. Returns
 * `unclear` if they may be mistyped or from elsewhere, in which case the store must not be treated as invalid.
 */
async function testShares(
  vault: VaultClient,
  plan: RekeyPlan,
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

async function hasPlannedThreshold({ keyStore, secret_threshold }: RekeyPlan): Promise<boolean> {
  return (await keyStore?.loadMark?.())?.threshold === secret_threshold;
}

/**
 * Determines the outcome by testing the plan's current shares. If they fail, that proves nothing about any
 * other set.
 *
 * @param isStoreInvalid - The shares in the store were tested, and are not valid for the cluster.
 * @param mayBeValid - This run has sent new shares for verification, with an unknown result.
 */
async function testOldShares(
  vault: VaultClient,
  plan: RekeyPlan,
  store: StoreEvidence,
  call: RekeyCall,
  { isStoreInvalid = false, mayBeValid = false } = {},
): Promise<RekeyOutcome> {
  const storeName = nameOfCopies(plan.keyStore);
  const { secret_threshold: threshold, secret_shares } = await currentScheme(vault, call);
  const old = openIntake(plan.shares, threshold, call);
  const attempt = new RekeyAttempt(vault, { secret_shares, secret_threshold: threshold }, call);
  try {
    await takeShares(old, threshold, call.onEvent);
    if (old.taken.length >= threshold) {
      const found = await findWorkingShares(old, threshold, set => attempt.submit(set));
      if (found.good !== undefined) {
        if (!mayBeValid) await recordCancellation(plan.keyStore, attempt.cancelled);
        if (isStoreInvalid) return ofAnotherKey(storeName);
        return await judgeStore(vault, plan, store, found.good, call);
      }
    }
    if (isStoreInvalid) {
      // The interrupted run may have used up the source.
      if (old.taken.length === 0) return ofAnotherKey(storeName);
      throw new SharesRejectedError(
        vault.nodes[0] as string,
        `${call.where}: neither "shares" nor those in ${storeName} are valid for the cluster. Keep both. Find the shares of the last rekey or restore, and verify them with rehearseShares before any restart`,
      );
    }
    const advice = canRecognizeShares(store) ? 'pass them as "newShares"' : rehearsalAdvice;
    throw new VaultError(
      'NOT_CONVERGED',
      `${call.where}: ${storeName} is not empty, and "shares" could not be verified against the cluster. Keep both. If an earlier run stored new shares there, let all their holders decrypt them, and ${advice}. Otherwise check "shares", and use an empty key store`,
    );
  } finally {
    await old.close();
    await attempt.tryToCancel();
  }
}

const rehearsalAdvice =
  'verify them with rehearseShares. If they work, that rekey has finished: take a backup, and keep the old shares for older backups';

/**
 * Returns `old` only if the store is shown not to hold the shares that the cluster has accepted. Holders who are
 * asked for their current shares after a finished rekey rightly enter the new ones.
 */
async function judgeStore(
  vault: VaultClient,
  plan: RekeyPlan,
  { shares }: StoreEvidence,
  accepted: readonly TakenShare[],
  call: RekeyCall,
): Promise<RekeyOutcome> {
  const storeName = nameOfCopies(plan.keyStore);
  if (shares.length > 0) {
    const detail = `the current shares are still valid. ${storeName} is not empty and may hold these shares: keep it, and start again with an empty key store`;
    return { valid: 'old', detail };
  }
  // The evidence is read again, because another run may have finished the rekey while holders were prompted.
  const present = await presentMark(vault, call);
  const { checks, generation } = await readStoreEvidence(plan.keyStore, [], present);
  if (generation === 'same' || (await withoutCheckCode(accepted, checks)).length < accepted.length) {
    await findCopiesOf(plan.keyStore, accepted, mark => compareKeyGenerations(mark, present) === 'same');
    throw hasCurrentShares(plan);
  }
  if (checks.length > 0 || generation === 'different') return ofAnotherKey(storeName);
  throw new VaultError(
    'NOT_CONVERGED',
    `${call.where}: "shares" are valid for the cluster, but ${storeName} is not empty, and nothing shows whether it holds them. Keep both the old shares and that store. Let its holders decrypt their shares, and ${rehearsalAdvice}. If they do not, rekey into an empty key store`,
  );
}

function ofAnotherKey(storeName: string): RekeyOutcome {
  return {
    valid: 'old',
    detail: `the shares in ${storeName} are not valid for the cluster: they are from an interrupted rekey, an older one, or another cluster. Keep them, and start again with an empty key store`,
  };
}
