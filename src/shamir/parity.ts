import { combineRows } from './combine-rows.ts';
import { parityWeights } from './public-weights.ts';
import { ShamirError } from './shamir-error.ts';

/**
 * Computes the `rows.length - threshold` syndromes of the shares. They are all zero if the shares belong to
 * one secret, and otherwise depend only on the errors. The secret cancels out, so they reveal nothing about
 * it.
 */
export function syndromes(
  rows: readonly Uint8Array[],
  xs: readonly number[],
  threshold: number,
): Uint8Array[] {
  const length = rows[0]!.length - 1;
  const count = rows.length - threshold;
  const checks = Array.from({ length: count }, () => new Uint8Array(length));
  combineRows(rows, parityWeights(xs, count), checks, length);
  return checks;
}

/** Whether every byte is zero, in a time that does not depend on the bytes. */
export function allZero(rows: readonly Uint8Array[]): boolean {
  let any = 0;
  for (const row of rows) for (let at = 0; at < row.length; at++) any |= row[at]!;
  return any === 0;
}

/** Whether `other` begins with `bytes`, in a time that does not depend on them. */
export function startsWith(other: Uint8Array, bytes: Uint8Array): boolean {
  let any = 0;
  for (let at = 0; at < bytes.length; at++) any |= bytes[at]! ^ other[at]!;
  return any === 0;
}

/** Throws if the shares beyond the threshold are inconsistent with the others. */
export function requireConsistent(
  rows: readonly Uint8Array[],
  xs: readonly number[],
  threshold: number,
): void {
  if (rows.length === threshold) return;
  const checks = syndromes(rows, xs, threshold);
  const consistent = allZero(checks);
  for (const check of checks) check.fill(0);
  if (consistent) return;
  throw new ShamirError(
    'SHARES_INCONSISTENT',
    `shares: the ${rows.length} given do not fit one secret with a threshold of ${threshold}; a share is wrong, or the threshold; diagnose tells which share`,
  );
}
