import type { Clock } from '../../src/core/clock.ts';
import type { Fake } from '../../src/testing/index.ts';

/** A clock whose timers advance the fake's time. Use it only for delays, because a timeout on it fires at once. */
export function movingClock(fake: Fake): Clock {
  return {
    monotonicMs: () => fake.clock.now(),
    nowMs: () => fake.clock.now(),
    schedule(delayMs, callback) {
      const timer = setImmediate(() => {
        fake.clock.advance(delayMs);
        callback();
      });
      return () => clearImmediate(timer);
    },
  };
}
