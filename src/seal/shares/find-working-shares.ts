import { diagnose } from '../../shamir/diagnose.ts';
import { explainMisfits } from '../../shamir/explain-misfits.ts';
import type { ShareIntake, TakenShare } from './share-intake.ts';

/** The outcome of submitting a set of shares to a server. */
export type SubmitOutcome =
  /** The shares combine to the correct key. */
  | 'accepted'
  /**
   * The operation succeeded, but someone else's shares were mixed in, so this proves nothing about these
   * shares.
   */
  | 'done'
  | 'refused';

/** The shares that work, and those that are inconsistent with them. */
export interface WorkingShares {
  readonly good: readonly TakenShare[];
  readonly wrong: readonly TakenShare[];
}

/** No set of shares was accepted. */
export interface NoWorkingShares {
  readonly good?: undefined;
  /** All shares belong to one key, but not to the key of this cluster. */
  readonly ofAnotherKey: boolean;
  /** The shares belong to one key with this threshold, which is higher than the node's. */
  readonly ofThreshold?: number | undefined;
}

/**
 * Each attempt costs `threshold` requests. This limit covers all combinations of 10 shares with a threshold
 * of 5.
 */
const maxAttempts = 300;

/** What holders are told when a set was rejected, and nothing shows which share is wrong. */
export const oneIsWrong = 'the shares were rejected: at least one is mistyped, or from another set';

/**
 * Finds a working set by submitting combinations to a server, and then checks all other shares locally: any
 * `threshold` correct shares determine what every other share must be. A rejection does not say which share
 * is wrong, so it goes on with other combinations, and reads one more share from the source whenever they run
 * out. When the source has no more, the holders can retype theirs.
 */
export async function findWorkingShares(
  intake: ShareIntake,
  threshold: number,
  attempt: (shares: readonly TakenShare[]) => Promise<SubmitOutcome>,
): Promise<WorkingShares | NoWorkingShares> {
  let attempts = 0;
  for (let from = 0; ;) {
    const shares = [...intake.taken];
    for (const chosen of candidates(shares, threshold, from)) {
      if (++attempts > maxAttempts)
        return { ofAnotherKey: false, ofThreshold: thresholdOf(shares, threshold) };
      const outcome = await attempt(chosen);
      if (outcome === 'accepted') return partitionShares(chosen, intake.taken);
      if (outcome === 'done') return { good: [], wrong: [] };
      if (shares.length > threshold && fitOneKey(shares, threshold)) return { ofAnotherKey: true };
    }
    from = shares.length;
    if ((await intake.next({ wereRejected: true })) !== undefined) continue;
    const ofThreshold = thresholdOf(shares, threshold);
    if (ofThreshold !== undefined || !(await intake.retype(shares, oneIsWrong)))
      return { ofAnotherKey: false, ofThreshold };
    from = 0;
  }
}

/**
 * Yields the combinations that include at least one share at index `from` or later. A set that is known to be
 * consistent comes first.
 */
function* candidates(
  shares: readonly TakenShare[],
  threshold: number,
  from: number,
): Generator<readonly TakenShare[]> {
  const agreeing = agreement(shares, threshold);
  if (agreeing !== undefined) yield agreeing;
  for (const positions of combinations(shares.length, threshold)) {
    if ((positions.at(-1) as number) < from) continue;
    const chosen = positions.map(at => shares[at] as TakenShare);
    if (agreeing === undefined || chosen.some(share => !agreeing.includes(share))) yield chosen;
  }
}

function agreement(shares: readonly TakenShare[], threshold: number): readonly TakenShare[] | undefined {
  if (threshold < 2 || shares.length <= threshold) return undefined;
  const { status, good } = diagnose(bytesOf(shares), { threshold });
  return status === 'undecided' ? undefined : good.slice(0, threshold).map(at => shares[at] as TakenShare);
}

function fitOneKey(shares: readonly TakenShare[], threshold: number): boolean {
  return threshold > 1 && diagnose(bytesOf(shares), { threshold }).status === 'consistent';
}

/**
 * Returns the threshold that these shares were created with, if it is greater than `above`. Returns
 * `undefined` if they do not belong to one key, or are too few to tell.
 */
export function thresholdOf(shares: readonly TakenShare[], above = 1): number | undefined {
  for (let threshold = Math.max(above, 1) + 1; threshold < shares.length; threshold++)
    if (fitOneKey(shares, threshold)) return threshold;
  return undefined;
}

function bytesOf(shares: readonly TakenShare[]): Uint8Array[] {
  return shares.map(share => share.bytes);
}

/** Partitions all shares by whether they are consistent with the set that a server accepted. */
export function partitionShares(proven: readonly TakenShare[], all: readonly TakenShare[]): WorkingShares {
  const fits = (share: TakenShare): boolean => belongsTo(proven, share);
  return { good: all.filter(fits), wrong: all.filter(share => !fits(share)) };
}

/**
 * Returns whether a share belongs to the same key as `set`, which must have exactly a threshold of shares.
 */
export function belongsTo(set: readonly TakenShare[], share: TakenShare): boolean {
  const { bytes } = share;
  if (set.some(other => other.bytes.length !== bytes.length)) return false;
  const isDuplicate = set.some(other => other.bytes.every((byte, at) => byte === bytes[at]));
  return isDuplicate || fitOneKey([...set, share], set.length);
}

/** Returns whether a share that does not belong to `set` is so close to one that does that it cannot be of another key. */
export function isMistyped(set: readonly TakenShare[], share: TakenShare): boolean {
  if (set.some(other => other.bytes.length !== share.bytes.length)) return false;
  const { misfits } = explainMisfits(bytesOf([...set, share]), [...set.keys()], [set.length]);
  return misfits[0]?.reason !== 'does-not-fit';
}

/** Yields every combination of `size` indexes from 0 to `count` - 1, in lexicographic order. */
function* combinations(count: number, size: number): Generator<readonly number[]> {
  const at = Array.from({ length: size }, (_, index) => index);
  while (count >= size) {
    yield [...at];
    let turn = size - 1;
    while (turn >= 0 && at[turn] === count - size + turn) turn--;
    if (turn < 0) return;
    at[turn] = (at[turn] as number) + 1;
    for (let next = turn + 1; next < size; next++) at[next] = (at[next - 1] as number) + 1;
  }
}
