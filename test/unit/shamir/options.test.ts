import { expect, it } from 'vitest';
import { combine, diagnose, recover, reissue, split } from '../../../src/shamir/index.ts';
import { Dice } from './accidents.ts';

const secret = Uint8Array.of(1, 2, 3);
const scheme = { shares: 5, threshold: 3 };

it('the scheme of split also serves the functions that combine', () => {
  const shares = split(secret, scheme);
  expect(combine(shares, scheme)).toEqual(secret);
  expect(recover(shares, scheme)).toMatchObject({ secret });
  expect(diagnose(shares, scheme).status).toBe('consistent');
  expect(reissue(shares, { ...scheme, x: 9 }).at(-1)).toBe(9);
});

it('combine rejects a threshold in place of its options', () => {
  expect(() => combine(split(secret, scheme).slice(3), 3 as never)).toThrow('combine takes { threshold }');
});

it("split is not affected by another split inside the caller's source of randomness", () => {
  const random = (bytes: Uint8Array): void => {
    new Dice(1).fill(bytes);
    split(secret, scheme);
  };
  expect(split(secret, scheme, { random })).toEqual(split(secret, scheme, { random: new Dice(1).fill }));
});
