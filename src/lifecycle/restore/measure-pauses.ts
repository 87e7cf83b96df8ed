import { systemClock } from '../../core/clock.ts';

const tickMs = 100;

interface Pauses {
  /** Returns for how long this process has been suspended or blocked so far. */
  totalMs(): number;
  stop(): void;
}

/** Detects pauses of this process by the delay of a timer. During one, a response waits unread, and then seems late. */
export function measurePauses(): Pauses {
  let pausedMs = 0;
  let lastMs = systemClock.monotonicMs();
  const totalMs = (): number => {
    const nowMs = systemClock.monotonicMs();
    pausedMs += Math.max(0, nowMs - lastMs - 2 * tickMs);
    lastMs = nowMs;
    return pausedMs;
  };
  const tick = (): void => {
    totalMs();
    cancel = systemClock.schedule(tickMs, tick);
  };
  let cancel = systemClock.schedule(tickMs, tick);
  return { totalMs, stop: () => cancel() };
}
