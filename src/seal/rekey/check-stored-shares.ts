import { InvalidInputError } from '../../core/errors.ts';
import { reveal } from '../../core/secret.ts';
import { compareKeyGenerations, type KeyMark } from '../key-generation/key-mark.ts';
import { belongsTo } from '../shares/find-working-shares.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { KeyShare } from '../shares/share-source.ts';
import { shareCheck } from '../stores/share-check.ts';
import type { Scheme } from './rekey-attempt.ts';
import type { RekeyPlan } from './rekey-plan.ts';

/**
 * Rejects shares from holders that are not the ones in the key store. Returns `false` if that cannot be
 * determined.
 *
 * @param mark - The key generation of `shares`, if known. It is compared when the store has no check codes.
 */
export async function checkSharesMatchStore(
  { keyStore }: RekeyPlan,
  shares: readonly TakenShare[],
  mark?: KeyMark,
): Promise<boolean> {
  const checks = (await keyStore?.loadChecks?.()) ?? [];
  for (const { bytes } of shares) if (checks.includes(await shareCheck(bytes))) return true;
  const compared =
    checks.length > 0 ? 'different' : compareKeyGenerations(await keyStore?.loadMark?.(), mark);
  if (compared !== 'different') return compared === 'same';
  throw new InvalidInputError(
    'newShares',
    `are not the shares in ${keyStore?.name}. Keep both sets, and run this with the key store that "newShares" came from`,
  );
}

/**
 * With `compromised`, rejects a store that holds the compromised shares. Only an interrupted rekey leaves a
 * mark without a generation, so a store with any other mark is not from this rekey.
 */
export async function rejectCompromisedStore(plan: RekeyPlan, present: KeyMark): Promise<void> {
  if (!plan.compromised) return;
  const mark = await plan.keyStore?.loadMark?.();
  const wasInterrupted =
    mark !== undefined && mark.generation === undefined && present.generation !== undefined;
  if (!wasInterrupted) throw hasCurrentShares(plan);
}

/** Rejects the stored shares of an earlier rekey if the plan has since changed its scheme or its holders. */
export async function rejectChangedPlan(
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

/**
 * Rejects a key store that holds the current shares. They would be mistaken for the new ones, and pass
 * verification.
 */
export async function rejectCurrentShares(plan: RekeyPlan, set: readonly TakenShare[]): Promise<void> {
  // One share is not enough to tell, because it may be mistyped. An async source may prompt people, so only a
  // threshold of shares is read from it.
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
