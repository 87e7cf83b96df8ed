import type { Clock } from '../../../src/core/clock.ts';

export interface ManualClock extends Clock {
  /** Every delay that was asked for, in order. */
  readonly delays: number[];
}

/** A clock on which every delay is over at once; it tells what was waited for. */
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
      let open = true;
      queueMicrotask(() => open && callback());
      return () => {
        open = false;
      };
    },
  };
}
