import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { checkInit } from '../../../src/sys/check-init.ts';
import type { InitRequest } from '../../../src/sys/routes.ts';

const check = (request: unknown) => () => checkInit(request as InitRequest);

test.each([
  {},
  { secret_shares: 1, secret_threshold: 1 },
  { secret_shares: 5, secret_threshold: 3 },
  { secret_shares: 255, secret_threshold: 255 },
  { secret_shares: 2, secret_threshold: 2, pgp_keys: ['a', 'b'] },
  { secret_shares: 2, secret_threshold: 2, pgp_keys: [] },
  { recovery_shares: 3, recovery_threshold: 2, recovery_pgp_keys: ['a', 'b', 'c'] },
  { recovery_shares: 0, recovery_threshold: 0 },
  { recovery_shares: 0 },
])('checkInit accepts the sys.init request %j', request => {
  expect(check(request)).not.toThrow();
});

test.each([
  [{ secret_shares: 3 }, 'secret_threshold: must be a whole number from 1 to 255'],
  [{ secret_threshold: 3 }, 'secret_shares: must be a whole number from 1 to 255'],
  [{ secret_shares: 0, secret_threshold: 0 }, 'secret_shares: must be a whole number from 1 to 255'],
  [{ secret_shares: 256, secret_threshold: 2 }, 'secret_shares: must be a whole number from 1 to 255'],
  [{ secret_shares: -1, secret_threshold: 1 }, 'secret_shares: must be a whole number'],
  [{ secret_shares: 2.5, secret_threshold: 2 }, 'secret_shares: must be a whole number'],
  [{ secret_shares: '5', secret_threshold: '3' }, 'secret_shares: must be a whole number'],
  [{ secret_shares: Number.NaN, secret_threshold: 1 }, 'secret_shares: must be a whole number'],
  [{ secret_shares: 3, secret_threshold: 5 }, 'secret_threshold: 5 is more than the 3 shares'],
  [{ secret_shares: 3, secret_threshold: 1 }, 'secret_threshold: must be at least 2 when there are several'],
  [{ secret_shares: 3, secret_threshold: 2, pgp_keys: ['CANARY'] }, 'pgp_keys: has 1 keys for 3 shares'],
  [{ pgp_keys: ['a'] }, 'pgp_keys: has 1 keys for undefined shares'],
  [{ recovery_shares: 3, recovery_threshold: 4 }, 'recovery_threshold: 4 is more than the 3 shares'],
  [{ recovery_shares: 0, recovery_threshold: 1 }, 'recovery_shares: must be a whole number'],
  [
    { recovery_shares: 2, recovery_threshold: 2, recovery_pgp_keys: ['a'] },
    'recovery_pgp_keys: has 1 keys for 2',
  ],
])('checkInit rejects the sys.init request %j', (request, message) => {
  expect(check(request)).toThrow(InvalidInputError);
  expect(check(request)).toThrow(message);
  expect(check(request)).not.toThrow(/CANARY/);
});

test('checkInit accepts exactly the share counts and thresholds that a server could accept', async () => {
  const count = fc.integer({ min: -3, max: 260 });
  await fc.assert(
    fc.property(count, count, (secret_shares, secret_threshold) => {
      const inRange = (value: number) => value >= 1 && value <= 255;
      const works =
        inRange(secret_shares) &&
        inRange(secret_threshold) &&
        secret_threshold <= secret_shares &&
        (secret_threshold > 1 || secret_shares === 1);
      if (works) expect(check({ secret_shares, secret_threshold })).not.toThrow();
      else expect(check({ secret_shares, secret_threshold })).toThrow(InvalidInputError);
    }),
  );
});
