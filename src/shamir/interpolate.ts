import { combineRows } from './combine-rows.ts';
import { lagrangeWeights } from './public-weights.ts';

/** Puts what the first `count` rows say belongs at x coordinate `target` into `output`; at 0 that is the secret. */
export function interpolate(
  rows: readonly Uint8Array[],
  xs: readonly number[],
  count: number,
  target: number,
  output: Uint8Array,
): void {
  const weights = lagrangeWeights(xs.slice(0, count), [target]);
  combineRows(rows.slice(0, count), weights, [output], rows[0]!.length - 1);
}
