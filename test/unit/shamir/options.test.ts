import { expect, it } from 'vitest';
import { combine, diagnose, recover, reissue, split } from '../../../src/shamir/index.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { Dice } from './accidents.ts';

const secret = Uint8Array.of(1, 2, 3);
const scheme = { shares: 5, threshold: 3, x: 9 };

it('one scheme serves every function without a warning, and so does map', () => {
  const warnings = captureWarnings();
  const shares = split(secret, scheme);
  for (const use of [combine, diagnose, recover, reissue]) use(shares, scheme);
  expect([shares, shares].map(combine as never)).toEqual([secret, secret]);
  expect(warnings).toEqual([]);
});

it('combine warns of a threshold in place of its options', () => {
  const warnings = captureWarnings();
  combine(split(secret, scheme), 30 as never);
  expect(warnings).toEqual([expect.stringContaining('such as { threshold }')]);
});

it("split is not affected by another split inside the caller's source of randomness", () => {
  const random = (bytes: Uint8Array): void => {
    new Dice(1).fill(bytes);
    split(secret, scheme);
  };
  expect(split(secret, scheme, { random })).toEqual(split(secret, scheme, { random: new Dice(1).fill }));
});
