import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import { currentScheme } from '../current-scheme.ts';
import { SharesRejectedError } from '../errors.ts';
import { compareKeyGenerations } from '../key-generation/key-mark.ts';
import { findWorkingShares } from '../shares/find-working-shares.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import { openIntake, takeShares } from '../shares/take-shares.ts';
import { nameOfCopies } from '../stores/store-copies.ts';
import { hasCurrentShares } from './check-stored-shares.ts';
import { withoutCheckCode } from './collect-new-shares.ts';
import { describeKeptThreshold, noProvenShares, partialRekeyAdvice } from './partial-rekey.ts';
import { RekeyAttempt, type RekeyCall } from './rekey-attempt.ts';
import type { ShareChange } from './rekey-plan.ts';
import { newSharesAreValid, type RekeyOutcome } from './rekey-report.ts';
import {
  canRecognizeShares,
  findCopiesOf,
  presentMark,
  readStoreEvidence,
  recordCancellation,
  type StoreEvidence,
} from './store-evidence.ts';

interface NewShareTests {
  /** The shares in the store were tested, and are not valid for the cluster. */
  readonly isStoreInvalid?: boolean;
  /** This run has sent new shares for verification, with an unknown result. */
  readonly mayBeValid?: boolean;
}

/**
 * Determines the outcome by testing the plan's current shares. If they fail, that proves nothing about any
 * other set.
 */
export async function testOldShares(
  vault: VaultClient,
  plan: ShareChange,
  store: StoreEvidence,
  call: RekeyCall,
  { isStoreInvalid = false, mayBeValid = false }: NewShareTests = {},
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
        // A rekey can be pending although the server already accepts its shares, and holders may have entered those.
        const areOfStore = (await withoutCheckCode(found.good, store.checks)).length < found.good.length;
        if (!mayBeValid && !areOfStore) await recordCancellation(plan.keyStore, attempt.cancelled);
        if (isStoreInvalid) return ofAnotherKey(storeName);
        return await judgeStore(vault, plan, store, found.good, call);
      }
    }
    throw neitherSetIsProven(vault, plan, store, call, {
      isStoreInvalid,
      given: old.taken.length,
      threshold,
    });
  } finally {
    await old.close();
    await attempt.tryToCancel();
  }
}

function neitherSetIsProven(
  vault: VaultClient,
  plan: ShareChange,
  store: StoreEvidence,
  call: RekeyCall,
  {
    isStoreInvalid,
    given,
    threshold,
  }: { readonly isStoreInvalid: boolean; readonly given: number; readonly threshold: number },
): VaultError {
  const storeName = nameOfCopies(plan.keyStore);
  if (!isStoreInvalid) {
    const advice = canRecognizeShares(store) ? 'pass them as "newShares"' : rehearsalAdvice(store);
    return noProvenShares(
      call,
      `${storeName} is not empty, and "shares" could not be verified against the cluster. Keep both. If an earlier run stored new shares there, let all their holders decrypt them, and ${advice}. Otherwise check "shares", and use an empty key store`,
    );
  }
  if (given === 0)
    return noProvenShares(
      call,
      `the server rejected the shares in ${storeName}, and "shares" is empty, as after an earlier run has read that source. Run this again with the old shares`,
    );
  const problem = `neither "shares" nor those in ${storeName} are valid for the cluster`;
  const search = '. Find the shares of the last rekey or restore';
  // A mark that shows how the store's rekey ended makes wrong shares the likely cause.
  const { mark } = store;
  if (mark === undefined || (mark.pendingRekey !== undefined && !mark.cancelled))
    return noProvenShares(call, `${problem}${describeKeptThreshold(plan, threshold) ?? search}`);
  return new SharesRejectedError(
    vault.nodes[0] as string,
    `${call.where}: ${problem}${search}. ${partialRekeyAdvice}`,
  );
}

function rehearsalAdvice({ isUnfinished }: StoreEvidence): string {
  const next = isUnfinished
    ? 'the server has left that rekey unfinished: rekey again with them and an empty key store'
    : 'that rekey has finished: take a backup, and keep the old shares for older backups';
  return `verify them with rehearseShares. If they work, ${next}`;
}

/**
 * Returns `old` only if the store is shown not to hold a finished rekey of the shares that the cluster has accepted.
 * Holders who are asked for their current shares after a finished rekey rightly enter the new ones.
 */
async function judgeStore(
  vault: VaultClient,
  plan: ShareChange,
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
  const store = await readStoreEvidence(plan.keyStore, [], present);
  const { checks, generation } = store;
  if (generation === 'same' || (await withoutCheckCode(accepted, checks)).length < accepted.length) {
    await findCopiesOf(plan.keyStore, accepted, mark => compareKeyGenerations(mark, present) === 'same');
    if (store.isUnfinished) return storeIsValidButUnfinished(plan, call);
    throw hasCurrentShares(plan);
  }
  if (checks.length > 0) return ofAnotherKey(storeName);
  // A mark does not show whether the server accepts the shares of an unfinished rekey. The advice is right either way.
  if (generation === 'different') {
    const detail = `"shares" are valid for the cluster, and ${storeName} is from an interrupted rekey, an older one, or another cluster. Keep it, and start again with an empty key store`;
    return { valid: 'old', detail };
  }
  throw new VaultError(
    'NOT_CONVERGED',
    `${call.where}: "shares" are valid for the cluster, but ${storeName} is not empty, and nothing shows whether it holds them. Keep both the old shares and that store. Let its holders decrypt their shares, and ${rehearsalAdvice(store)}. If they do not, rekey into an empty key store`,
  );
}

function ofAnotherKey(storeName: string): RekeyOutcome {
  return {
    valid: 'old',
    detail: `the shares in ${storeName} are not valid for the cluster: they are from an interrupted rekey, an older one, or another cluster. Keep them, and start again with an empty key store`,
  };
}

/** The report finds that the key generation is still the same, and says to rekey again. */
export function storeIsValidButUnfinished({ keyStore }: ShareChange, call: RekeyCall): RekeyOutcome {
  const detail = `the server accepts the shares in ${nameOfCopies(keyStore)}`;
  return { ...newSharesAreValid(call, detail, 'stored'), isUnconfirmed: true };
}
