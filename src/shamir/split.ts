import { checkInteger } from '../core/check-number.ts';
import { InvalidInputError } from '../core/errors.ts';
import { isBytes } from './check-arguments.ts';
import { combineRows } from './combine-rows.ts';
import { lagrangeWeights } from './public-weights.ts';
import { randomCoordinates } from './random-coordinates.ts';

/** How many shares are made, and how many of them are needed. */
export interface Scheme {
  /** 1 to 255. */
  readonly shares: number;
  /** 2 to `shares`; 1 only when `shares` is 1. */
  readonly threshold: number;
}

/** Fills all of `bytes` with uniform random bytes before it returns. */
export type Random = (bytes: Uint8Array) => void;

export interface SplitOptions {
  /** Default: `crypto.getRandomValues`. Called once for each split. For tests: a bad source gives the secret away. */
  readonly random?: Random | undefined;
}

const MOST_REFILLS = 16;
const QUOTA = 65_536;
const SHORT = 64;

/**
 * Splits a secret into shares. Any `threshold` of them restore it; fewer reveal nothing about it.
 *
 * A share is one byte for each byte of the secret, then its x coordinate, as the server's own shares are: any
 * Vault or OpenBao combines them. A scheme of 1 and 1 gives, as the server does, the secret itself as its only
 * share, without an x coordinate.
 *
 * The first `threshold - 1` shares are random bytes and the others follow from them and the secret: the same
 * distribution as random coefficients, every one of them uniform. The coordinates are the first of a random
 * permutation of 1..255. The time taken depends on lengths and coordinates, never on the secret.
 *
 * @throws {@link InvalidInputError} naming the argument, before anything is drawn or computed.
 *
 * @example
 * ```ts
 * import { combine, split } from '@org/vault-lifecycle/shamir';
 *
 * const secret = crypto.getRandomValues(new Uint8Array(32));
 * const shares = split(secret, { shares: 5, threshold: 3 });
 * const restored = combine(shares.slice(0, 3));
 * ```
 */
export function split(secret: Uint8Array, scheme: Scheme, options: SplitOptions = {}): Uint8Array[] {
  const { shares, threshold, random } = checkSplit(secret, scheme, options);
  if (shares === 1) return [new Uint8Array(secret)];

  const length = secret.length;
  const drawn = (threshold - 1) * length;
  const entropy = new Uint8Array(drawn + poolSize(shares));
  const made: Uint8Array[] = [];
  try {
    draw(random, entropy);
    const xs = randomCoordinates(shares, byteSource(entropy, drawn, random));
    const known = [secret];
    const nodes = [0];
    const targets: number[] = [];
    for (let index = 0; index < shares; index++) {
      const share = new Uint8Array(length + 1);
      const x = xs[index]!;
      made.push(share);
      share[length] = x;
      if (known.length === threshold) targets.push(x);
      else {
        copyBytes(entropy, index * length, share, length);
        known.push(share);
        nodes.push(x);
      }
    }
    combineRows(known, lagrangeWeights(nodes, targets), made.slice(threshold - 1), length);
    return made;
  } catch (error) {
    for (const share of made) share.fill(0);
    throw error;
  } finally {
    entropy.fill(0);
  }
}

function checkSplit(
  secret: Uint8Array,
  scheme: Scheme,
  options: SplitOptions,
): { shares: number; threshold: number; random: Random } {
  if (!isBytes(secret)) throw new InvalidInputError('secret', 'must be a Uint8Array');
  if (secret.length === 0) throw new InvalidInputError('secret', 'is empty; there is nothing to share');
  const shares = checkInteger('shares', scheme?.shares, { min: 1, max: 255 });
  const threshold = checkInteger('threshold', scheme.threshold, { min: 1, max: 255 });
  if (threshold > shares) {
    throw new InvalidInputError(
      'threshold',
      `is ${threshold} but there are ${shares} shares; they could not be combined`,
    );
  }
  if (threshold === 1 && shares > 1) {
    throw new InvalidInputError(
      'threshold',
      'is 1 with several shares: each would be the secret; use 2 or more',
    );
  }
  const random = options?.random ?? systemRandom;
  if (typeof random !== 'function') throw new InvalidInputError('options.random', 'must be a function');
  return { shares, threshold, random };
}

/** Bytes set aside for the coordinates: enough that a second call of the source is a matter of 1 in 2^60. */
function poolSize(shares: number): number {
  return 2 * shares + 16;
}

function draw(random: Random, bytes: Uint8Array): void {
  const answer: unknown = random(bytes);
  if ((answer as Partial<Promise<void>> | undefined)?.then) {
    throw new InvalidInputError('options.random', 'must fill the bytes before it returns, not in a promise');
  }
}

/** Gives the bytes of `pool` from `start` on, one by one, and draws them again when they are used up. */
function byteSource(pool: Uint8Array, start: number, random: Random): () => number {
  let at = start;
  let refills = 0;
  return () => {
    if (at === pool.length) {
      if (++refills > MOST_REFILLS) {
        throw new InvalidInputError('options.random', 'repeats itself; it is no source of random bytes');
      }
      draw(random, pool.subarray(start));
      at = start;
    }
    return pool[at++]!;
  };
}

function systemRandom(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length; at += QUOTA) {
    const some = bytes.length <= QUOTA ? bytes : bytes.subarray(at, at + QUOTA);
    globalThis.crypto.getRandomValues(some as Uint8Array<ArrayBuffer>);
  }
}

/** Copies to the start of `target`. Short runs go by hand: a view costs more than they do. */
function copyBytes(source: Uint8Array, from: number, target: Uint8Array, length: number): void {
  if (length > SHORT) target.set(source.subarray(from, from + length));
  else for (let at = 0; at < length; at++) target[at] = source[from + at]!;
}
