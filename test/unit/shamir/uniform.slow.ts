import { describe, expect, it } from 'vitest';
import { split } from '../../../src/shamir/index.ts';
import { randomCoordinates } from '../../../src/shamir/random-coordinates.ts';
import { combineAll } from '../../support/combine-all.ts';
import { Dice } from './accidents.ts';
import { shareAt } from './textbook.ts';

/** A random source that yields these bytes first and then the coordinates. */
function source(first: readonly number[], coordinates: Uint8Array): (bytes: Uint8Array) => void {
  return bytes => {
    bytes.set(first);
    bytes.set(coordinates.subarray(0, bytes.length - first.length), first.length);
  };
}

const dice = new Dice(4_711);
const settings = (count: number): Uint8Array[] =>
  Array.from({ length: count }, () => dice.bytes(40).map(byte => byte & 127));

describe('all 256 random inputs of a split with threshold 2', () => {
  it('produce each value of each share exactly once, for all 256 secrets', () => {
    for (let secret = 0; secret < 256; secret++) {
      const [coordinates] = settings(1);
      const counts = [0, 1, 2, 3].map(() => new Uint16Array(256));
      for (let choice = 0; choice < 256; choice++) {
        const shares = split(
          Uint8Array.of(secret),
          { shares: 4, threshold: 2 },
          { random: source([choice], coordinates!) },
        );
        for (const [index, share] of shares.entries()) counts[index]![share[0]!]!++;
      }
      expect(counts.every(list => list.every(count => count === 1))).toBe(true);
    }
  });
});

describe('all 65,536 random inputs of a split', () => {
  it.each(
    [0, 1, 0x53, 0xff].flatMap(secret => settings(2).map(coordinates => [secret, coordinates] as const)),
  )(
    'with threshold 3 produce each value pair of any two shares exactly once (secret %i, case %#)',
    { timeout: 240_000 },
    (secret, coordinates) => {
      const pairs = [0, 1, 2, 3, 4].flatMap(a =>
        [0, 1, 2, 3, 4].filter(b => b > a).map(b => [a, b] as const),
      );
      const counts = pairs.map(() => new Uint16Array(65_536));
      const secretBytes = Uint8Array.of(secret);
      for (let choice = 0; choice < 65_536; choice++) {
        const random = source([choice >>> 8, choice & 255], coordinates);
        const shares = split(secretBytes, { shares: 5, threshold: 3 }, { random });
        for (const [index, [a, b]] of pairs.entries())
          counts[index]![(shares[a]![0]! << 8) | shares[b]![0]!]!++;
      }
      expect(counts.map(list => list.every(count => count === 1))).toEqual(pairs.map(() => true));
    },
  );

  it('with threshold 2 produce each two-byte share exactly once, so the bytes are independent', () => {
    const [coordinates] = settings(1);
    const counts = [0, 1, 2].map(() => new Uint16Array(65_536));
    for (let choice = 0; choice < 65_536; choice++) {
      const random = source([choice >>> 8, choice & 255], coordinates!);
      const shares = split(Uint8Array.of(7, 7), { shares: 3, threshold: 2 }, { random });
      for (const [index, share] of shares.entries()) counts[index]![(share[0]! << 8) | share[1]!]!++;
    }
    expect(counts.map(list => list.every(count => count === 1))).toEqual([true, true, true]);
  });
});

describe('x coordinates', () => {
  it('of two shares are unbiased: each pair of distinct values results from exactly one pair of random bytes', () => {
    const seen = new Uint8Array(65_536);
    for (let first = 0; first < 255; first++) {
      for (let second = 0; second < 254; second++) {
        const bytes = [first, second];
        const [a, b] = randomCoordinates(2, () => bytes.shift()!);
        seen[(a! << 8) | b!]!++;
      }
    }
    let right = 0;
    for (let a = 1; a < 256; a++)
      for (let b = 1; b < 256; b++) if (seen[(a << 8) | b] === (a === b ? 0 : 1)) right++;
    expect(right).toBe(255 * 255);
    expect(seen.reduce((sum, count) => sum + count, 0)).toBe(255 * 254);
  });

  it('use rejection sampling to avoid bias', () => {
    const bytes = [255, 0, 254, 255, 9];
    expect([...randomCoordinates(2, () => bytes.shift()!)]).toEqual([1, 11]);
    expect(bytes).toEqual([]);
  });

  it('are the numbers 1 to 255, all of them, when there are 255 shares', () => {
    for (let trial = 0; trial < 20; trial++) {
      const shares = split(Uint8Array.of(trial), { shares: 255, threshold: 2 });
      const xs = shares.map(share => share[1]!);
      expect([...xs].sort((a, b) => a - b)).toEqual(Array.from({ length: 255 }, (_, at) => at + 1));
    }
  });

  it("are uniformly distributed for each share (chi-square over 20,000 splits with the system's randomness)", () => {
    const counts = [0, 1, 2].map(() => new Uint32Array(256));
    const trials = 20_000;
    for (let trial = 0; trial < trials; trial++) {
      const shares = split(Uint8Array.of(1), { shares: 3, threshold: 2 });
      for (const [index, share] of shares.entries()) counts[index]![share[1]!]!++;
    }
    for (const list of counts) {
      expect(list[0]).toBe(0);
      const expected = trials / 255;
      const chi = list.slice(1).reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
      // 254 degrees of freedom: mean 254, deviation 22.5; ten deviations either way never happen by chance.
      expect(chi).toBeGreaterThan(254 - 225);
      expect(chi).toBeLessThan(254 + 225);
    }
  });
});

describe('fewer shares than the threshold', () => {
  it('leave every secret possible: each value of the missing share yields a different secret', () => {
    const shares = split(Uint8Array.of(42), { shares: 4, threshold: 4 });
    const secrets = new Set<number>();
    for (let value = 0; value < 256; value++) {
      secrets.add(combineAll([...shares.slice(0, 3), Uint8Array.of(value, shares[3]![1]!)])[0]!);
    }
    expect(secrets.size).toBe(256);
  });

  it.each([3, 4, 6])('do not combine to the secret more often than chance, for threshold %i', threshold => {
    let hits = 0;
    for (let trial = 0; trial < 5_000; trial++) {
      const shares = split(Uint8Array.of(200), { shares: threshold, threshold }, { random: dice.fill });
      if (combineAll(shares.slice(1))[0] === 200) hits++;
    }
    // 5000 / 256 = 19.5, deviation 4.4.
    expect(hits).toBeGreaterThan(0);
    expect(hits).toBeLessThan(20 + 10 * 5);
  });
});

describe('a key holder in a 2-of-5 scheme who sees one share from each of 6,000 splits of one secret', () => {
  const secret = new Dice(99).bytes(16);

  /**
   * The byte values that the holder's share never had. If a scheme avoids 0, these are exactly the bytes of the secret.
   */
  function neverSeen(makeShare: () => Uint8Array): number[][] {
    const seen = Array.from(secret, () => new Set<number>());
    for (let round = 0; round < 6_000; round++) {
      const share = makeShare();
      for (const [at, values] of seen.entries()) values.add(share[at]!);
    }
    return seen.map(values =>
      Array.from({ length: 256 }, (_, value) => value).filter(value => !values.has(value)),
    );
  }

  it('can deduce the secret if a flawed scheme never uses 0 as its top coefficient (control)', () => {
    const biased = (): Uint8Array =>
      shareAt(
        Array.from(secret, byte => [byte, 1 + dice.below(255)]),
        1 + dice.below(255),
      );
    expect(neverSeen(biased)).toEqual(Array.from(secret, byte => [byte]));
  });

  it('cannot learn the secret from the byte values that never occur in the shares from split', () => {
    const share = (): Uint8Array => split(secret, { shares: 5, threshold: 2 }, { random: dice.fill })[4]!;
    expect(neverSeen(share).filter((values, at) => values.includes(secret[at]!))).toEqual([]);
  });
});
