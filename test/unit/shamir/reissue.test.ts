import { describe, expect, it } from 'vitest';
import { reissue, split } from '../../../src/shamir/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { Dice } from './accidents.ts';
import { valueAt } from './textbook.ts';

const dice = new Dice(77);
const secret = dice.bytes(32);
const shares = split(secret, { shares: 6, threshold: 3 }, { random: dice.fill });
const xs = shares.map(share => share[32]!);

describe('reissue', () => {
  it('recreates each share byte for byte from three or all of the other shares', () => {
    for (const [index, share] of shares.entries()) {
      const others = shares.filter((_, other) => other !== index);
      expect(reissue(others.slice(0, 3), { threshold: 3, x: xs[index]! })).toEqual(share);
      expect(reissue(others.slice(-3).reverse(), { threshold: 3, x: xs[index]! })).toEqual(share);
      expect(reissue(others, { threshold: 3, x: xs[index]! })).toEqual(share);
    }
  });

  it('returns a copy if the requested share is among the inputs', () => {
    const again = reissue(shares.slice(0, 3), { threshold: 3, x: xs[1]! });
    expect(again).toEqual(shares[1]);
    expect(again).not.toBe(shares[1]);
  });

  it('creates a new, combinable share at every unused x coordinate', () => {
    for (let x = 1; x < 256; x++) {
      const further = reissue(shares.slice(0, 3), { threshold: 3, x });
      expect(Buffer.from(further).equals(Buffer.from([...valueAt(shares.slice(3), x), x]))).toBe(true);
      if (!xs.includes(x))
        expect(Buffer.compare(combineAll([further, shares[4]!, shares[5]!]), secret)).toBe(0);
    }
  });

  it.each<[string, unknown, unknown, string, string]>([
    [
      'x = 0, where the secret is',
      shares,
      { threshold: 3, x: 0 },
      'INVALID_INPUT',
      'x: must be a whole number from 1 to 255',
    ],
    ['x = 256', shares, { threshold: 3, x: 256 }, 'INVALID_INPUT', 'x: must be a whole number from 1 to 255'],
    [
      'a fractional x',
      shares,
      { threshold: 3, x: 1.5 },
      'INVALID_INPUT',
      'x: must be a whole number from 1 to 255',
    ],
    ['no x', shares, { threshold: 3 }, 'INVALID_INPUT', 'x: must be a whole number from 1 to 255'],
    ['no scheme', shares, undefined, 'INVALID_INPUT', 'threshold: must be a whole number from 2 to 255'],
    [
      'a threshold of 1',
      shares,
      { threshold: 1, x: 7 },
      'INVALID_INPUT',
      'threshold: must be a whole number from 2 to 255',
    ],
    [
      'too few shares',
      shares.slice(0, 2),
      { threshold: 3, x: 7 },
      'SHARES_INVALID',
      'shares: 2 given, 3 needed',
    ],
    [
      'a share twice',
      [shares[0], shares[1], shares[0]],
      { threshold: 3, x: 7 },
      'SHARES_INVALID',
      'shares[0] and shares[2]: same x coordinate (the last byte), so it is one share twice or one is misread; leave one out',
    ],
    [
      'a surplus share that does not fit',
      [...shares.slice(0, 4), Uint8Array.from([...dice.bytes(32), xs[5]!])],
      { threshold: 3, x: 7 },
      'SHARES_INCONSISTENT',
      'shares: the 5 given do not fit one secret with a threshold of 3; a share is wrong, or the threshold; diagnose tells which share',
    ],
  ])('rejects %s', (_, list, scheme, code, message) => {
    expect(() => reissue(list as Uint8Array[], scheme as { threshold: number; x: number })).toThrow(
      expect.objectContaining({ code, message }),
    );
  });
});
