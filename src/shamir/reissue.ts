import { checkInteger } from '../core/check-number.ts';
import { readOptions } from '../core/options/read-options.ts';
import type { OptionTable } from '../core/options/table.ts';
import { checkShares, distinctCoordinates, schemeOptions } from './check-arguments.ts';
import { interpolate } from './interpolate.ts';
import { requireConsistent } from './parity.ts';

const reissueOptions: OptionTable<Parameters<typeof reissue>[1]> = { ...schemeOptions, x: 'value' };

/**
 * Computes the share at one x coordinate from enough other shares, without computing the secret. Use it to
 * recreate a lost share byte for byte, or to issue an additional share at an unused x coordinate.
 *
 * Any shares beyond the threshold must be consistent with the others. With exactly `threshold` shares, a
 * wrong one silently produces a wrong result.
 *
 * @param scheme - `x` is 1 to 255: the last byte of the lost share.
 * @throws {@link InvalidInputError} when an argument is invalid.
 * @throws {@link ShamirError} `SHARES_INVALID` or `SHARES_INCONSISTENT`, as `combine`.
 *
 * @example
 * ```ts
 * declare const x: number; // the last byte of the lost share
 *
 * const lost = reissue(shares.map(parseShare), { threshold: 3, x });
 * ```
 */
export function reissue(
  shares: readonly Uint8Array[],
  scheme: { readonly threshold: number; readonly x: number },
): Uint8Array {
  const threshold = checkInteger('threshold', scheme?.threshold, { min: 2, max: 255 });
  const x = checkInteger('x', scheme.x, { min: 1, max: 255 });
  readOptions('reissue', scheme, reissueOptions, arguments[2]);
  const rows = checkShares(shares, threshold);
  const xs = distinctCoordinates(rows);
  requireConsistent(rows, xs, threshold);
  const share = new Uint8Array(rows[0]!.length);
  share[share.length - 1] = x;
  interpolate(rows, xs, threshold, x, share);
  return share;
}
