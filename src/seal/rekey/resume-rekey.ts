import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { VaultError } from '../../core/errors.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';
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
import { saveAgain } from './new-shares.ts';
import { RekeyAttempt, type RekeyCall } from './rekey-attempt.ts';
import type { RekeyPlan } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyOutcome } from './rekey-report.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import { rekeyId, type StoreEvidence } from './store-evidence.ts';
import type { Verification } from './verify-new-shares.ts';

/** Resumes a rekey whose key store is not empty. It reports `new` only for shares that are known to be the store's. */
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
    const outcome = await finishRekey(vault, plan, store, newIntake, call);
    const place = `its shares are in ${nameOfCopies(plan.keyStore)}`;
    if (outcome === 'valid')
      return newSharesAreValid(call, `finished the rekey that an earlier run began; ${place}`, 'stored');
    // The new shares may just have become valid: it is too late to abort.
    const lateCall = outcome === 'unknown' ? { ...call, signal: undefined } : call;
    // Holders are not prompted for shares that could not be shown to be the store's.
    const verdict = canRecognizeShares(store)
      ? await testShares(vault, plan, store, newIntake, lateCall)
      : 'unclear';
    await newIntake.closeSource();
    if (typeof verdict === 'string')
      return await testOldShares(vault, plan, store, call, verdict === 'store is invalid');
    await rejectOtherShares(plan, verdict, store.checks);
    await rejectChangedPlan(plan, await currentScheme(vault, lateCall));
    await rejectCurrentShares(plan, verdict);
    const detail = `an earlier run had finished the rekey; ${place}`;
    if (outcome === 'unknown') return newSharesAreValid(call, detail, 'stored');
    await rejectCompromisedStore(plan, before);
    return newSharesAreValid(call, detail, 'finished');
  } finally {
    await newIntake.close();
  }
}

/** Returns whether shares that the cluster accepts can be shown to be the store's. */
function canRecognizeShares({ shares, checks, generation }: StoreEvidence): boolean {
  return shares.length > 0 || checks.length > 0 || generation === 'same';
}

/**
 * Verifies the new shares of a rekey that is still pending. All of them must be supplied, as in an
 * uninterrupted run.
 */
async function finishRekey(
  vault: VaultClient,
  plan: RekeyPlan,
  store: StoreEvidence,
  newIntake: ShareIntake,
  call: RekeyCall,
): Promise<Verification | 'none waits'> {
  const { secret_shares: shares, secret_threshold: threshold } = plan;
  const { api, status } = await onActiveNode(vault, call, async leader => {
    const api = await rekeyRoutes(leader, call.where, call);
    return { api, status: await api.status({ signal: call.signal }) };
  });
  if (!status.verification_nonce || status.n !== shares || status.t !== threshold) return 'none waits';
  await rejectChangedPlan(plan, plan);
  // The server shows only that shares belong to the pending rekey, which may have filled another store.
  const isOfStore = store.pendingRekey === rekeyId(status.nonce ?? '');
  if (store.shares.length === 0 && store.checks.length === 0 && !isOfStore) {
    if (call.takeOver) return 'none waits';
    throw new VaultError(
      'INVALID_REQUEST',
      `${call.where}: another rekey is in progress, and nothing shows that it created the shares in ${plan.keyStore?.name}; the old shares are still valid. If nobody is working on it, set "takeOver" to cancel it`,
    );
  }
  return await collectAndVerify(newIntake, {
    api,
    plan,
    call,
    state: 'nothing was changed, and the rekey still waits for all of the new shares',
    async beforeVerifying() {
      await rejectOtherShares(plan, newIntake.taken, store.checks);
      await saveAgain(plan, { clock: vault.clock, signal: call.signal });
    },
  });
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
 */
async function testOldShares(
  vault: VaultClient,
  plan: RekeyPlan,
  store: StoreEvidence,
  call: RekeyCall,
  isStoreInvalid = false,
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
        const areListed = (await withoutCheckCode(found.good, store.checks)).length < found.good.length;
        if (areListed || store.generation === 'same') throw hasCurrentShares(plan);
        return isStoreInvalid ? ofAnotherKey(storeName) : notEmpty(storeName);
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
    const advice = canRecognizeShares(store)
      ? 'pass them as "newShares"'
      : 'verify them with rehearseShares. If they work, that rekey has finished: take a backup, and keep the old shares for older backups';
    throw new VaultError(
      'NOT_CONVERGED',
      `${call.where}: ${storeName} is not empty, and "shares" could not be verified against the cluster. Keep both. If an earlier run stored new shares there, let all their holders decrypt them, and ${advice}. Otherwise check "shares", and use an empty key store`,
    );
  } finally {
    await old.close();
    await attempt.tryToCancel();
  }
}

function notEmpty(storeName: string): RekeyOutcome {
  return {
    valid: 'old',
    detail: `the current shares are still valid. ${storeName} is not empty and may hold these shares: keep it, and start again with an empty key store`,
  };
}

function ofAnotherKey(storeName: string): RekeyOutcome {
  return {
    valid: 'old',
    detail: `the shares in ${storeName} are not valid for the cluster: they are from an interrupted rekey, an older one, or another cluster. Keep them, and start again with an empty key store`,
  };
}
