import type { Clock } from '../../src/core/clock.ts';
import type { Fake, FakeFlavor } from '../../src/testing/index.ts';

/** Whoever waits by it moves the fake's time. Only for waiting: a time-out set by it fires at once. */
export function movingClock(fake: Fake<FakeFlavor>): Clock {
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
