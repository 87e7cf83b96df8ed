import { InvalidInputError } from '../../core/errors.ts';
import { reveal } from '../../core/secret.ts';
import { compareShares, type KeyMark } from '../marks/key-mark.ts';
import { belongsTo } from '../shares/find-working-shares.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { KeyShare } from '../shares/share-source.ts';
import { shareCheck } from '../stores/share-check.ts';
import type { Scheme } from './rekey-attempt.ts';
import type { RekeyPlan } from './rekey-plan.ts';

/**
 * Refuses shares that holders took from other envelopes than those of the store. Returns `false` if nobody can tell.
 *
 * @param mark - Of these shares, if it is known. It decides where the store has no check codes.
 */
export async function checkEnvelopes(
  { keyStore }: RekeyPlan,
  shares: readonly TakenShare[],
  mark?: KeyMark,
): Promise<boolean> {
  const checks = (await keyStore?.loadChecks?.()) ?? [];
  for (const { bytes } of shares) if (checks.includes(await shareCheck(bytes))) return true;
  const compared = checks.length > 0 ? 'different' : compareShares(await keyStore?.loadMark?.(), mark);
  if (compared !== 'different') return compared === 'same';
  throw new InvalidInputError(
    'newShares',
    `are not the shares in ${keyStore?.name}. Keep both sets, and run this with the key store that "newShares" came from`,
  );
}

/** Only an interrupted rekey leaves a mark without a generation. After any other, the store has the exposed shares. */
export async function refuseExposedStore(plan: RekeyPlan, present: KeyMark): Promise<void> {
  if (!plan.compromised) return;
  const mark = await plan.keyStore?.loadMark?.();
  const wasInterrupted =
    mark !== undefined && mark.generation === undefined && present.generation !== undefined;
  if (!wasInterrupted) throw hasCurrentShares(plan);
}

/** The shares of an earlier rekey do not fulfil a plan that has changed since. */
export async function refuseOtherPlan(
  plan: RekeyPlan,
  { secret_shares, secret_threshold }: Scheme,
): Promise<void> {
  if (secret_shares !== plan.secret_shares || secret_threshold !== plan.secret_threshold)
    throw hasCurrentShares(plan);
  if (await plan.keyStore?.hasOtherHolders?.())
    throw new InvalidInputError(
      'keyStore',
      `${plan.keyStore?.name} has shares for other holders than those of this plan. Nothing was changed; keep it, and use an empty key store for the new ones`,
    );
}

/** A place with the current shares is the wrong one: they would be taken for the new ones, and proven valid. */
export async function refuseCurrentShares(plan: RekeyPlan, set: readonly TakenShare[]): Promise<void> {
  // One share is not enough to tell, because it may be mistyped. A source may be people, so it is not asked for all.
  let left = Array.isArray(plan.shares) ? plan.shares.length : set.length;
  for await (const share of plan.shares) {
    if (isOfSet(share, set)) throw hasCurrentShares(plan);
    if (--left === 0) return;
  }
}

function isOfSet(share: KeyShare, set: readonly TakenShare[]): boolean {
  const bytes = parsePastedShare(
    reveal(typeof share === 'object' && 'holder' in share ? share.share : share),
  );
  try {
    return belongsTo(set, { name: '', bytes });
  } finally {
    bytes.fill(0);
  }
}

function hasCurrentShares({ keyStore }: RekeyPlan): InvalidInputError {
  return new InvalidInputError(
    'keyStore',
    `${keyStore?.name} has the current shares; use an empty key store for the new ones, and keep this one as long as backups need it`,
  );
}
