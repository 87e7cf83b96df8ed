import { InvalidInputError } from '../../core/errors.ts';
import { reveal } from '../../core/secret.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';
import { belongsTo } from '../shares/find-working-shares.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import { prompterOf } from '../shares/prompter.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { KeyShare, ShareSource } from '../shares/share-source.ts';
import { nameOfCopies } from '../stores/store-copies.ts';
import { withoutCheckCode } from './collect-new-shares.ts';
import type { Scheme } from './rekey-attempt.ts';
import type { ShareChange } from './rekey-plan.ts';

/** Rejects shares from holders that the check codes of the key store do not list. */
export async function rejectOtherShares(
  { keyStore }: ShareChange,
  shares: readonly TakenShare[],
  checks: readonly string[],
): Promise<void> {
  if (checks.length === 0 || (await withoutCheckCode(shares, checks)).length < shares.length) return;
  throw new InvalidInputError(
    'newShares',
    `are not the shares in ${keyStore?.name}. Keep both sets, and run this with the key store that "newShares" came from`,
  );
}

/**
 * With `compromised`, rejects a store that holds the compromised shares. Only an interrupted rekey leaves a
 * mark without a generation, so a store with any other mark is not from this rekey.
 */
export async function rejectCompromisedStore(plan: ShareChange, present: KeyMark): Promise<void> {
  if (!plan.compromised) return;
  const mark = await plan.keyStore?.loadMark?.();
  const wasInterrupted =
    mark !== undefined && mark.generation === undefined && present.generation !== undefined;
  if (!wasInterrupted) throw hasCurrentShares(plan);
}

/** Rejects the stored shares of an earlier rekey if the plan has since changed its scheme or its holders. */
export async function rejectChangedPlan(
  plan: ShareChange,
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
export async function rejectCurrentShares(plan: ShareChange, set: readonly TakenShare[]): Promise<void> {
  // One share is not enough to tell, because it may be mistyped. An async source may prompt people, so only a
  // threshold of shares is read from it.
  let left = Array.isArray(plan.shares) ? plan.shares.length : set.length;
  for await (const share of asCurrentShares(plan.shares)) {
    if (isOfSet(share, set)) throw hasCurrentShares(plan);
    if (--left === 0) return;
  }
}

function asCurrentShares(source: ShareSource): ShareSource {
  if (!(Symbol.asyncIterator in source)) return source;
  const iterator = source[Symbol.asyncIterator]();
  prompterOf(iterator)?.want({ set: 'current' });
  return { [Symbol.asyncIterator]: () => iterator };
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

export function hasCurrentShares({ keyStore }: ShareChange): InvalidInputError {
  return new InvalidInputError(
    'keyStore',
    `${nameOfCopies(keyStore)} has the current shares; use an empty key store for the new ones, and keep this one as long as backups need it. If an earlier run of this rekey filled it, that rekey has finished`,
  );
}
