import { checkInteger } from '../core/check-number.ts';
import { readOptions } from '../core/options/read-options.ts';
import { checkShares, schemeOptions } from './check-arguments.ts';
import { explainMisfits } from './explain-misfits.ts';
import { locateErrors } from './locate-errors.ts';
import { allZero, startsWith, syndromes } from './parity.ts';
import { summarizeAgreement, summarizeUndecided } from './summarize.ts';
import type { BadShare, Diagnosis, UndecidedReason } from './verdict.ts';

/** A verdict and the rows it was made from, so that `recover` need not check them again. */
export interface Examination {
  readonly rows: readonly Uint8Array[];
  readonly threshold: number;
  readonly verdict: Diagnosis;
}

/** The shares grouped by x coordinate, before their values are checked for consistency. */
interface SharesByCoordinate {
  /** The positions of the shares whose x coordinate is unique. */
  readonly alone: number[];
  /** Positions of shares with different bytes for one x coordinate: at most one of them can be right. */
  readonly rivals: number[];
  readonly facts: BadShare[];
}

/**
 * Determines which shares are consistent. It never computes the secret, only sums in which the secret cancels
 * out and shares at other x coordinates.
 */
export function examineShares(
  where: string,
  shares: readonly Uint8Array[],
  scheme: { readonly threshold: number },
): Examination {
  const threshold = checkInteger('threshold', scheme?.threshold, { min: 2, max: 255 });
  readOptions(where, scheme, schemeOptions);
  const rows = checkShares(shares, threshold);
  const sorted = sortByCoordinate(rows);
  return { rows, threshold, verdict: judge(rows, sorted, threshold) };
}

function judge(
  rows: readonly Uint8Array[],
  { alone, rivals, facts }: SharesByCoordinate,
  threshold: number,
): Diagnosis {
  const surplus = alone.length - threshold;
  const undecided = (why: UndecidedReason): Diagnosis => ({
    status: 'undecided',
    why,
    good: [],
    bad: facts,
    bound: 0,
    summary: summarizeUndecided(why, alone.length, threshold),
  });
  if (surplus < 0) return undecided('too-few');

  const compared = alone.map(index => rows[index]!);
  const xs = compared.map(coordinateOf);
  const wrong = surplus === 0 ? [] : findWrong(compared, xs, threshold);
  if (wrong === undefined) return undecided('too-many-wrong');
  const agreeing = alone.filter((_, at) => !wrong.includes(at));
  const doubtful = [...alone.filter((_, at) => wrong.includes(at)), ...rivals];
  const { fitting, misfits } = explainMisfits(rows, agreeing.slice(0, threshold), doubtful);
  const good = [...agreeing, ...fitting].sort(ascending);
  if (good.length === threshold) return undecided('no-surplus');

  const bad = [...facts, ...misfits].sort((a, b) => a.index - b.index);
  const proven = surplus > 0 && 2 * wrong.length <= surplus;
  const bound = proven ? (wrong.length === 0 ? surplus : Math.floor(surplus / 2)) : 0;
  const onlyCopies = bad.every(({ reason }) => reason === 'copy');
  const status = !proven ? 'probable' : onlyCopies ? 'consistent' : 'unique';
  return { status, good, bad, bound, summary: summarizeAgreement(status, good.length, bad, bound) };
}

/**
 * Returns the positions of the rows to leave out so that the others agree, or `undefined` if there is no
 * unique solution.
 */
function findWrong(
  rows: readonly Uint8Array[],
  xs: readonly number[],
  threshold: number,
): number[] | undefined {
  const checks = syndromes(rows, xs, threshold);
  try {
    return allZero(checks) ? [] : locateErrors(checks, xs);
  } finally {
    for (const check of checks) check.fill(0);
  }
}

function sortByCoordinate(rows: readonly Uint8Array[]): SharesByCoordinate {
  const groups = new Map<number, number[]>();
  const facts: BadShare[] = [];
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index]!;
    const x = coordinateOf(row);
    const group = groups.get(x) ?? [];
    if (x === 0) facts.push({ index, x, reason: 'x-is-zero' });
    else if (group.some(other => startsWith(rows[other]!, row))) facts.push({ index, x, reason: 'copy' });
    else groups.set(x, [...group, index]);
  }
  const alone: number[] = [];
  const rivals: number[] = [];
  for (const group of groups.values()) (group.length === 1 ? alone : rivals).push(...group);
  return { alone: alone.sort(ascending), rivals: rivals.sort(ascending), facts };
}

export function coordinateOf(row: Uint8Array): number {
  return row[row.length - 1]!;
}

function ascending(a: number, b: number): number {
  return a - b;
}
