import { diagnose } from '../../shamir/diagnose.ts';
import type { ShareIntake, TakenShare } from './share-intake.ts';

/** What became of a set of shares that a server combined. */
export type Tried =
  /** The key they make is the right one. */
  | 'accepted'
  /** The node opened, or the work was done, with shares of someone else among them: nothing is proven of these. */
  | 'done'
  | 'refused';

/** Shares that work, and those that do not belong to them. */
export interface WorkingShares {
  readonly good: readonly TakenShare[];
  readonly wrong: readonly TakenShare[];
}

/** No set of shares was accepted. */
export interface NoWorkingShares {
  readonly good?: undefined;
  /** All of them fit one key, which is not the one of this cluster. */
  readonly ofAnotherKey: boolean;
  /** They fit one key with this higher threshold, which the node does not know of. */
  readonly ofThreshold?: number | undefined;
}

/** Each try costs `threshold` requests. Enough for 10 shares with a threshold of 5. */
const mostTries = 300;

/**
 * Finds shares that work by having a server try them, and judges all others by those: any `threshold` right shares fix
 * what every other one must be. A refused set names nobody, so further sets are tried, and the source is asked for
 * one more share as long as it has any.
 */
export async function findWorkingShares(
  intake: ShareIntake,
  threshold: number,
  attempt: (shares: readonly TakenShare[]) => Promise<Tried>,
): Promise<WorkingShares | NoWorkingShares> {
  let tries = 0;
  for (let from = 0; ; ) {
    const shares = [...intake.taken];
    for (const chosen of candidates(shares, threshold, from)) {
      if (++tries > mostTries) return { ofAnotherKey: false, ofThreshold: thresholdOf(shares, threshold) };
      const tried = await attempt(chosen);
      if (tried === 'accepted') return judgeBy(chosen, intake.taken);
      if (tried === 'done') return { good: [], wrong: [] };
      if (shares.length > threshold && fitOneKey(shares, threshold)) return { ofAnotherKey: true };
    }
    from = shares.length;
    if ((await intake.next()) === undefined)
      return { ofAnotherKey: false, ofThreshold: thresholdOf(shares, threshold) };
  }
}

/** Sets worth a try that hold at least one share from position `from` on; those that agree come first. */
function* candidates(
  shares: readonly TakenShare[],
  threshold: number,
  from: number,
): Generator<readonly TakenShare[]> {
  const agreeing = agreement(shares, threshold);
  if (agreeing !== undefined) yield agreeing;
  for (const positions of choices(shares.length, threshold)) {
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
 * The threshold that these shares were made with, if it is more than `above`. `undefined` when they do not fit one key, or
 * are too few to tell.
 */
export function thresholdOf(shares: readonly TakenShare[], above = 1): number | undefined {
  for (let threshold = Math.max(above, 1) + 1; threshold < shares.length; threshold++)
    if (fitOneKey(shares, threshold)) return threshold;
  return undefined;
}

function bytesOf(shares: readonly TakenShare[]): Uint8Array[] {
  return shares.map(share => share.bytes);
}

/** Sorts all shares by whether they belong to those that a server accepted. */
function judgeBy(proven: readonly TakenShare[], all: readonly TakenShare[]): WorkingShares {
  const fits = (share: TakenShare): boolean => belongsTo(proven, share);
  return { good: all.filter(fits), wrong: all.filter(share => !fits(share)) };
}

/** Whether a share is of the same key as a set of exactly the threshold. */
export function belongsTo(set: readonly TakenShare[], share: TakenShare): boolean {
  const { bytes } = share;
  if (set.some(other => other.bytes.length !== bytes.length)) return false;
  const isTwin = set.some(other => other.bytes.every((byte, at) => byte === bytes[at]));
  return isTwin || fitOneKey([...set, share], set.length);
}

/** Every way to take `size` of the positions 0 to `count` - 1, in order. */
function* choices(count: number, size: number): Generator<readonly number[]> {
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
