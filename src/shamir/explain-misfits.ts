import { combineRows } from './combine-rows.ts';
import { startsWith } from './parity.ts';
import { lagrangeWeights } from './public-weights.ts';
import type { BadShare } from './verdict.ts';

// The number of bytes to compare. Fewer could match a wrong x coordinate by chance.
const PROBE = 8;

/**
 * Compares each doubtful share with the value that the `basis` shares predict at its x coordinate, and
 * classifies the mismatches. It computes only the difference from the correct share, not that share itself.
 */
export function explainMisfits(
  rows: readonly Uint8Array[],
  basis: readonly number[],
  doubtful: readonly number[],
): { fitting: number[]; misfits: BadShare[] } {
  const fitting: number[] = [];
  const misfits: BadShare[] = [];
  if (doubtful.length === 0) return { fitting, misfits };
  const known = basis.map(index => rows[index]!);
  const length = known[0]!.length - 1;
  const xs = known.map(row => row[length]!);
  const difference = new Uint8Array(length);
  let probes: Uint8Array[] | undefined;
  try {
    for (const index of doubtful) {
      const row = rows[index]!;
      const x = row[length]!;
      subtract(known, xs, row, x, difference);
      const bytes = differing(difference);
      if (bytes.length === 0) fitting.push(index);
      else if (bytes.length * 8 <= length) misfits.push({ index, x, reason: 'few-bytes-differ', bytes });
      else {
        probes ??= predictEverywhere(known, xs);
        const elsewhere = fitsElsewhere(probes, known, xs, row, difference);
        misfits.push({ index, x, reason: elsewhere ? 'fits-another-x' : 'does-not-fit' });
      }
    }
    return { fitting, misfits };
  } finally {
    difference.fill(0);
    for (const probe of probes ?? []) probe.fill(0);
  }
}

/** Writes the row minus the value predicted at `x` into `difference`. */
function subtract(
  known: readonly Uint8Array[],
  xs: readonly number[],
  row: Uint8Array,
  x: number,
  difference: Uint8Array,
): void {
  const weights = [...lagrangeWeights(xs, [x]), 1];
  combineRows([...known, row], weights, [difference], difference.length);
}

function differing(difference: Uint8Array): number[] {
  const bytes: number[] = [];
  for (let at = 0; at < difference.length; at++) if (difference[at] !== 0) bytes.push(at);
  return bytes;
}

/**
 * Predicts the first `PROBE` bytes of the share at every x coordinate from 1 to 255. Returns none if the
 * shares are shorter than that.
 */
function predictEverywhere(known: readonly Uint8Array[], xs: readonly number[]): Uint8Array[] {
  const probes: Uint8Array[] = [];
  if (known[0]!.length <= PROBE) return probes;
  const targets: number[] = [];
  for (let x = 1; x < 256; x++) {
    targets.push(x);
    probes.push(new Uint8Array(PROBE));
  }
  combineRows(known, lagrangeWeights(xs, targets), probes, PROBE);
  return probes;
}

/** Whether the bytes of the row are right for some x coordinate. */
function fitsElsewhere(
  probes: readonly Uint8Array[],
  known: readonly Uint8Array[],
  xs: readonly number[],
  row: Uint8Array,
  difference: Uint8Array,
): boolean {
  for (const [at, probe] of probes.entries()) {
    if (!startsWith(row, probe)) continue;
    subtract(known, xs, row, at + 1, difference);
    if (differing(difference).length === 0) return true;
  }
  return false;
}
