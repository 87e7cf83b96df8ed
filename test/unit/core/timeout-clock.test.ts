import { expect, test, vi } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { timeoutClock, timeoutClockOf } from '../../../src/core/timeout-clock.ts';

test("timeouts replace the real clock of any copy of the package, but not a user's clock", async () => {
  vi.resetModules();
  const copy = await import('../../../src/core/clock.ts');
  expect(copy.systemClock).not.toBe(systemClock);
  expect(timeoutClockOf(copy.systemClock)).toBe(timeoutClock);
  for (const own of [{ ...systemClock, monotonicMs: () => 0 }, Object.create(systemClock)])
    expect(timeoutClockOf(own)).toBe(own);
});
