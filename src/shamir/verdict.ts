/** A share that was left out, and the reason. */
export interface BadShare {
  /** Its zero-based position in the input. */
  readonly index: number;
  /** Its x coordinate as given, the last byte. */
  readonly x: number;
  readonly reason: BadReason;
  /**
   * With `few-bytes-differ`, the zero-based offsets of the bytes that differ from what the other shares
   * predict.
   */
  readonly bytes?: readonly number[];
}

/**
 * Why a share was left out. Two reasons are certain: `x-is-zero`, and `copy` (a duplicate of an earlier
 * share, which counts once). The others come from a comparison with the consistent shares: `few-bytes-differ`
 * (at most an eighth of the bytes, as after a typo), `fits-another-x` (only its last byte, the x coordinate,
 * is wrong), and `does-not-fit` (it is from another key generation or cluster, or is corrupt).
 */
export type BadReason = 'x-is-zero' | 'copy' | 'few-bytes-differ' | 'fits-another-x' | 'does-not-fit';

/** Why there is no verdict. */
export type UndecidedReason = 'too-few' | 'no-surplus' | 'too-many-wrong';

/**
 * A diagnosis in which the good shares agree on one secret.
 *
 * - `consistent`: all shares agree. This is certain if at most `bound` of them are wrong.
 * - `unique`: some shares are inconsistent, and there is only one explanation. This is certain if at most
 *   `bound` are wrong, even if those were forged. More forged shares can make a correct one look wrong.
 * - `probable`: some shares are inconsistent, and `bad` is the only smallest set to leave out. Accidental
 *   errors give this result, but so can correct shares next to forged ones, so it is never evidence against
 *   a holder. `bound` is 0.
 */
export interface Agreement {
  readonly status: 'consistent' | 'unique' | 'probable';
  /** Positions of the shares that agree. */
  readonly good: number[];
  /** The shares to leave out. With `probable`, they are only suspected to be wrong. */
  readonly bad: BadShare[];
  /**
   * How many of the shares compared may be wrong without making this verdict wrong. With `m` distinct shares
   * and a threshold of `k`, it is `m - k` if all compared shares agree, and otherwise half of that, rounded
   * down. It is 0 for `probable`.
   */
  readonly bound: number;
  /** The verdict as text for the operator. It gives positions, but no share bytes. */
  readonly summary: string;
}

/**
 * A diagnosis without a verdict. There is no extra share to check against (`no-surplus`: any `threshold`
 * shares combine to some secret), there are not enough shares (`too-few`), or they contradict each other in
 * more than one way (`too-many-wrong`, which a wrong threshold also causes). `bad` lists only duplicates and
 * shares whose x coordinate is zero.
 */
export interface Undecided {
  readonly status: 'undecided';
  readonly why: UndecidedReason;
  readonly good: number[];
  readonly bad: BadShare[];
  readonly bound: 0;
  readonly summary: string;
}

/** The result of `diagnose`. */
export type Diagnosis = Agreement | Undecided;

/** The result of `recover`: a diagnosis, with the secret if the shares agree. */
export type Recovery =
  (Agreement & { readonly secret: Uint8Array }) | (Undecided & { readonly secret?: undefined });
