import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { durationMs } from '../../../src/core/duration.ts';
import { InvalidInputError } from '../../../src/core/errors.ts';

test.each([
  [90, 90_000],
  [0, 0],
  [1.5, 1500],
  ['90', 90_000],
  ['-1', -1000],
  ['768h', 768 * 3_600_000],
  ['1h30m', 5_400_000],
  ['2.5s', 2500],
  ['.5s', 500],
  ['1.s', 1000],
  ['-1m', -60_000],
  ['+1m', 60_000],
  ['1d', 86_400_000],
  ['250ms', 250],
  ['7us', 0.007],
  ['7µs', 0.007],
  ['7μs', 0.007],
  ['15ns', 0.000015],
  // A floating-point multiplication would have a rounding error here.
  ['4.35h', 15_660_000],
] as const)('durationMs parses %j as %d ms', (value, ms) => {
  expect(durationMs(value)).toBe(ms);
});

test.each(['', ' ', 'h', '1x', '1h ', '1 h', '--1h', '1h-1m', 'Infinity', '1e3s', '0x10', '1,5s', 'never'])(
  'durationMs rejects %j',
  value => {
    expect(() => durationMs(value)).toThrow(InvalidInputError);
  },
);

test.each([Number.NaN, Number.POSITIVE_INFINITY, undefined, null, {}, [], true, 5n].map(value => [value]))(
  'durationMs rejects %s, and names the option in the error (case %#)',
  value => {
    expect(() => durationMs(value as never, 'ttl')).toThrow(
      'ttl: must be a number of seconds or a string such as "1h30m"',
    );
  },
);

test('durationMs rejects a very long string quickly', () => {
  const startedMs = performance.now();
  expect(() => durationMs(`${'1'.repeat(500_000)}x`)).toThrow(InvalidInputError);
  expect(() => durationMs(`${'1s'.repeat(500_000)}x`)).toThrow(InvalidInputError);
  expect(performance.now() - startedMs).toBeLessThan(5000);
});

test('durationMs sums hours, minutes and seconds as Go does', async () => {
  const unit = fc.nat({ max: 10_000 });
  await fc.assert(
    fc.property(unit, unit, unit, (h, m, s) => {
      expect(durationMs(`${h}h${m}m${s}s`)).toBe(((h * 60 + m) * 60 + s) * 1000);
    }),
  );
});
