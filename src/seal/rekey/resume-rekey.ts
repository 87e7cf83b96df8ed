import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { VaultError } from '../../core/errors.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';
import { findWorkingShares, thresholdOf } from '../shares/find-working-shares.ts';
import type { ShareIntake, TakenShare } from '../shares/share-intake.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import {
  checkSharesMatchStore,
  rejectChangedPlan,
  rejectCompromisedStore,
  rejectCurrentShares,
} from './check-stored-shares.ts';
import { checkAllSupplied, saveAgain } from './new-shares.ts';
import { RekeyAttempt, type RekeyCall } from './rekey-attempt.ts';
import type { RekeyPlan } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyOutcome } from './rekey-report.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import { stopIfAborted, type Verification, verifyNewShares } from './verify-new-shares.ts';

/** Resumes a rekey that was interrupted after it had stored `newShares`. */
export async function resumeRekey(
  vault: VaultClient,
  plan: RekeyPlan,
  newShares: ShareSource,
  before: KeyMark,
  call: RekeyCall,
): Promise<RekeyOutcome> {
  const storeName = plan.keyStore?.name ?? '';
  const newIntake = openIntake(newShares, plan.secret_threshold, call);
  try {
    const outcome = await finishRekey(vault, plan, newIntake, call);
    if (outcome === 'valid') {
      const detail = `finished the rekey that an earlier run began; its shares are in ${storeName}`;
      return newSharesAreValid(call, detail, 'stored');
    }
    await takeShares(newIntake, plan.secret_threshold, call.onEvent);
    // The new shares may just have become valid: it is too late to abort.
    const signal = outcome === 'unknown' ? undefined : call.signal;
    const verdict = await testShares(vault, plan, newIntake, { ...call, signal });
    await newIntake.closeSource();
    // Shares that holders supply prove nothing about the store, because they may come from another set of
    // envelopes.
    const wereRead = newShares !== plan.newShares;
    if (typeof verdict === 'string')
      return await testOldShares(vault, plan, call, wereRead && verdict === 'of another key');
    await rejectChangedPlan(plan, await currentScheme(vault, { ...call, signal }));
    await rejectCurrentShares(plan, verdict);
    const finished = 'an earlier run had finished the rekey';
    const detail = `${finished}; its shares are in ${storeName}`;
    if (outcome === 'unknown') return newSharesAreValid(call, detail, 'stored');
    const areStored = wereRead || (await checkSharesMatchStore(plan, verdict, before));
    await rejectCompromisedStore(plan, before);
    if (areStored) return newSharesAreValid(call, detail, 'finished');
    const doubt = `${finished}: "newShares" are valid. Check that they came from ${storeName}`;
    return { ...newSharesAreValid(call, doubt, 'finished'), isStoreUnproven: true };
  } finally {
    await newIntake.close();
  }
}

/**
 * Verifies the new shares of a rekey that is still pending. All of them must be supplied, as in an
 * uninterrupted run.
 */
async function finishRekey(
  vault: VaultClient,
  plan: RekeyPlan,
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
  await takeShares(newIntake, shares, call.onEvent);
  checkAllSupplied(newIntake.taken, plan, 'nothing was changed, and the rekey still waits for all of them');
  await checkSharesMatchStore(plan, newIntake.taken);
  await saveAgain(plan, { clock: vault.clock, signal: call.signal });
  stopIfAborted(call);
  return await verifyNewShares(api, newIntake.taken.slice(0, threshold));
}

/**
 * Tests whether the shares are valid for the cluster, and if so returns a threshold of them. Returns
 * `unclear` if one may merely be mistyped, in which case the set must not be treated as invalid.
 */
async function testShares(
  vault: VaultClient,
  { secret_shares, secret_threshold }: RekeyPlan,
  intake: ShareIntake,
  call: RekeyCall,
): Promise<readonly TakenShare[] | 'of another key' | 'unclear'> {
  const attempt = new RekeyAttempt(vault, { secret_shares, secret_threshold }, call);
  try {
    // The plan may have been changed since the shares were created.
    const threshold = await attempt.start();
    const shareThreshold = thresholdOf(intake.taken);
    if (shareThreshold !== undefined && shareThreshold !== threshold) return 'of another key';
    const found = await findWorkingShares(intake, threshold, set => attempt.submit(set));
    if (found.good !== undefined) return found.good.slice(0, threshold);
    return found.ofAnotherKey || found.ofThreshold !== undefined ? 'of another key' : 'unclear';
  } finally {
    await attempt.tryToCancel();
  }
}

/**
 * Determines the outcome by testing the plan's current shares. If they fail, that proves nothing about any
 * other set.
 *
 * @param isStoreInvalid - The shares in the store were read, and are not valid for the cluster.
 */
export async function testOldShares(
  vault: VaultClient,
  plan: RekeyPlan,
  call: RekeyCall,
  isStoreInvalid = false,
): Promise<RekeyOutcome> {
  const storeName = plan.keyStore?.name ?? '';
  const { secret_threshold: threshold, secret_shares } = await currentScheme(vault, call);
  const old = openIntake(plan.shares, threshold, call);
  const attempt = new RekeyAttempt(vault, { secret_shares, secret_threshold: threshold }, call);
  try {
    await takeShares(old, threshold, call.onEvent);
    if (old.taken.length >= threshold) {
      const found = await findWorkingShares(old, threshold, set => attempt.submit(set));
      if (found.good !== undefined) return isStoreInvalid ? ofAnotherKey(storeName) : notEmpty(storeName);
    }
    if (isStoreInvalid) {
      // The interrupted run may have used up the source.
      if (old.taken.length === 0) return ofAnotherKey(storeName);
      throw new SharesRejectedError(
        vault.nodes[0] as string,
        `${call.where}: neither "shares" nor those in ${storeName} are valid for the cluster. Keep both. Find the shares of the last rekey or restore, and verify them with rehearseShares before any restart`,
      );
    }
    throw new VaultError(
      'NOT_CONVERGED',
      `${call.where}: ${storeName} is not empty, and "shares" could not be verified against the cluster. Keep both. If an earlier run stored new shares there, let all their holders decrypt them, and pass them as "newShares". Otherwise check "shares", and use an empty key store`,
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
