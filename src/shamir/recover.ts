import { rejectExtra } from '../core/options/read-options.ts';
import { coordinateOf, examineShares } from './examine-shares.ts';
import { interpolate } from './interpolate.ts';
import type { Recovery } from './verdict.ts';

/**
 * Reconstructs the secret even if some shares are wrong. It identifies those shares, and reports how certain
 * the result is.
 *
 * The result has the secret unless its status is `undecided`. Exactly `threshold` shares are always
 * undecided, because any such set combines to some secret. Use `combine` to accept them unchecked.
 *
 * @throws {@link InvalidInputError} when an argument is invalid.
 * @throws {@link ShamirError} `SHARES_INVALID` for fewer shares than the threshold, a share that is too short,
 * or unequal lengths.
 *
 * @example
 * ```ts
 * const { secret } = recover(shares.map(parseShare), { threshold: 3 });
 * if (secret === undefined) console.error('too many shares are wrong');
 * ```
 */
export function recover(shares: readonly Uint8Array[], scheme: { readonly threshold: number }): Recovery {
  rejectExtra('recover', arguments[2]);
  const { rows, threshold, verdict } = examineShares('recover', shares, scheme);
  if (verdict.status === 'undecided') return verdict;
  const known = verdict.good.slice(0, threshold).map(index => rows[index]!);
  const secret = new Uint8Array(known[0]!.length - 1);
  interpolate(known, known.map(coordinateOf), threshold, 0, secret);
  return { ...verdict, secret };
}
