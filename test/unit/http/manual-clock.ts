import type { Clock } from '../../../src/core/clock.ts';

export interface ManualClock extends Clock {
  /** Every scheduled delay, in order. */
  readonly delays: number[];
}

/** A clock that records each delay and lets it elapse at once. */
export function manualClock(startMs = 0): ManualClock {
  let nowMs = startMs;
  const delays: number[] = [];
  return {
    delays,
    monotonicMs: () => nowMs,
    nowMs: () => nowMs,
    schedule(delayMs, callback) {
      delays.push(delayMs);
      nowMs += delayMs;
      let isPending = true;
      queueMicrotask(() => isPending && callback());
      return () => {
        isPending = false;
      };
    },
  };
}
