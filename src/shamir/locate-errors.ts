import { invert, multiply } from './gf256.ts';

interface Recurrence {
  readonly taps: Uint8Array;
  readonly length: number;
}

interface Earlier extends Recurrence {
  readonly step: number;
  readonly inverse: number;
}

const NOTHING_EARLIER: Earlier = { taps: /* @__PURE__ */ new Uint8Array(0), length: 0, step: 0, inverse: 0 };

/**
 * Finds the rows whose errors explain the syndromes. Returns `undefined` unless the smallest such set is
 * unique and has fewer rows than there are syndromes. Up to half as many wrong rows as syndromes are always
 * found, and more if their errors are independent.
 *
 * The syndromes of one column are a sum of powers of the wrong x coordinates, so they obey a linear recurrence
 * whose roots are those coordinates, and all columns obey the same one. This is the Berlekamp-Massey algorithm
 * over several sequences (Feng and Tzeng 1991; Schmidt, Sidorenko and Bossert 2009). Its branches depend on the
 * errors, never on the secret.
 */
export function locateErrors(syndromes: readonly Uint8Array[], xs: readonly number[]): number[] | undefined {
  const buffers: Uint8Array[] = [];
  try {
    const recurrence = shortestRecurrence(syndromes, buffers);
    if (recurrence === undefined) return undefined;
    const found: number[] = [];
    for (let i = 0; i < xs.length; i++) if (isRoot(recurrence, xs[i]!)) found.push(i);
    return found.length === recurrence.length ? found : undefined;
  } finally {
    for (const buffer of buffers) buffer.fill(0);
  }
}

/**
 * Returns the shortest recurrence, or `undefined` if it is not unique. It never is once it is as long as the
 * sequences.
 */
function shortestRecurrence(syndromes: readonly Uint8Array[], buffers: Uint8Array[]): Recurrence | undefined {
  const count = syndromes.length;
  const columns = syndromes[0]!.length;
  const taps = new Uint8Array(count + 1);
  buffers.push(taps);
  taps[0] = 1;
  let length = 0;
  const earlier = new Map<number, Earlier>();
  for (let step = 1; step <= count; step++) {
    for (let column = 0; column < columns; column++) {
      const gap = discrepancy(syndromes, column, step, taps, length);
      if (gap === 0) continue;
      const last = earlier.get(column) ?? NOTHING_EARLIER;
      const shift = step - last.step;
      const grown = last.length + shift;
      if (grown > length) {
        const before = { taps: taps.slice(), length, step, inverse: invert(gap) };
        buffers.push(before.taps);
        earlier.set(column, before);
        length = grown;
      }
      correct(taps, last.taps, shift, multiply(gap, last.inverse));
    }
  }
  for (const { length: shorter, step } of earlier.values()) {
    if (shorter + count + 1 - step <= length) return undefined;
  }
  return { taps, length };
}

/**
 * Returns the difference between the column's next syndrome and its prediction, or 0 while there are too few
 * terms to predict it.
 */
function discrepancy(
  syndromes: readonly Uint8Array[],
  column: number,
  step: number,
  taps: Uint8Array,
  length: number,
): number {
  if (step <= length) return 0;
  let sum = 0;
  for (let i = 0; i <= length; i++) sum ^= multiply(syndromes[step - 1 - i]![column]!, taps[i]!);
  return sum;
}

/** Adds `factor` times the earlier taps, moved up by `shift`. */
function correct(taps: Uint8Array, earlier: Uint8Array, shift: number, factor: number): void {
  for (let at = 0; at + shift < taps.length && at < earlier.length; at++) {
    taps[at + shift] = taps[at + shift]! ^ multiply(earlier[at]!, factor);
  }
}

function isRoot({ taps, length }: Recurrence, x: number): boolean {
  let value = 0;
  for (let at = 0; at <= length; at++) value = multiply(value, x) ^ taps[at]!;
  return value === 0;
}
