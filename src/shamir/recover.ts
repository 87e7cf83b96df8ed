import { coordinateOf, examineShares } from './examine-shares.ts';
import { interpolate } from './interpolate.ts';
import type { Recovery } from './verdict.ts';

/**
 * Gives the secret back although some shares are wrong, names those, and says how far that is proven.
 *
 * The secret is there unless the status is `undecided`. That includes exactly as many shares as the threshold:
 * any of them fit some secret, nothing is proven, and `combine` is the call that takes them on trust.
 *
 * @throws {@link InvalidInputError} when an argument is not what it should be.
 * @throws {@link ShamirError} `SHARES_INVALID` for fewer shares than the threshold, a share that is too short,
 * or unequal lengths.
 */
export function recover(shares: readonly Uint8Array[], scheme: { readonly threshold: number }): Recovery {
  const { rows, threshold, verdict } = examineShares(shares, scheme);
  if (verdict.status === 'undecided') return verdict;
  const known = verdict.good.slice(0, threshold).map(index => rows[index]!);
  const secret = new Uint8Array(known[0]!.length - 1);
  interpolate(known, known.map(coordinateOf), threshold, 0, secret);
  return { ...verdict, secret };
}
