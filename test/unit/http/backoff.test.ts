import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseRetryAfter, retryDelayMs } from '../../../src/http/retry/backoff.ts';

const defaultRetry = { attempts: 4, baseDelayMs: 250, maxDelayMs: 5000 };

test('retryDelayMs stays below a bound that doubles up to maxDelayMs', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 60 }),
      fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
      (attempt, chance) => {
        const delayMs = retryDelayMs(attempt, defaultRetry, () => chance, undefined);
        expect(delayMs).toBeGreaterThanOrEqual(0);
        expect(delayMs).toBeLessThanOrEqual(Math.min(5000, 250 * 2 ** (attempt - 1)));
      },
    ),
  );
});

test('retryDelayMs waits at least for Retry-After, up to maxDelayMs', () => {
  expect(retryDelayMs(1, defaultRetry, () => 0, 1000)).toBe(1000);
  expect(retryDelayMs(1, defaultRetry, () => 0, 1e9)).toBe(5000);
  expect(retryDelayMs(3, defaultRetry, () => 0.999, 1)).toBe(999);
});

test.each([
  [undefined, undefined],
  ['0', 0],
  ['120', 120_000],
  ['Thu, 01 Jan 1970 00:00:10 GMT', 9000],
  ['Thu, 01 Jan 1970 00:00:00 GMT', 0],
  ['soon', undefined],
  ['', undefined],
])('parseRetryAfter(%j) returns the delay %s (ms) when the clock reads 1970-01-01 00:00:01', (value, ms) => {
  expect(parseRetryAfter(value, 1000)).toBe(ms);
});
