import { rejectExtra } from '../core/options/read-options.ts';
import { examineShares } from './examine-shares.ts';
import type { Diagnosis } from './verdict.ts';

/**
 * Identifies the wrong shares in a set and reports how certain that result is, without ever computing the
 * secret.
 *
 * Pass all available shares, because each one beyond the threshold adds information. Exactly `threshold`
 * shares reveal nothing. One extra share detects an error. `2 * e` extra shares identify `e` wrong ones, even
 * if those were forged deliberately. Accidental errors can be located with up to `threshold - 1` fewer
 * shares, but that result is only `probable` and is no evidence against a holder.
 *
 * Several errors at the same byte position, or wrong x coordinates on more than `threshold - 1` shares, can
 * give `undecided`. So does a threshold that is too low, while one that is too high goes unnoticed. If the
 * shares form two consistent sets, as before and after a rekey, the smaller set is reported as wrong. It is
 * designed for keys, and its running time grows with the length of the secret.
 *
 * @throws {@link InvalidInputError} when an argument is invalid.
 * @throws {@link ShamirError} `SHARES_INVALID` for fewer shares than the threshold, a share that is too short,
 * or unequal lengths.
 *
 * @example
 * ```ts
 * console.log(diagnose(shares.map(parseShare), { threshold: 3 }));
 * ```
 */
export function diagnose(shares: readonly Uint8Array[], scheme: { readonly threshold: number }): Diagnosis {
  rejectExtra('diagnose', arguments[2]);
  return examineShares('diagnose', shares, scheme).verdict;
}
