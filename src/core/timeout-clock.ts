import { type Clock, isSystemClock, systemClock } from './clock.ts';
import { globalState } from './global-state.ts';

const blocked: { ms: number } = /* @__PURE__ */ globalState('blocked-time', { ms: 0 });

/** Runs work that blocks the event loop. No response can be seen meanwhile, so it counts towards no timeout. */
export function outsideTimeouts<Result>(work: () => Result): Result {
  const startMs = performance.now();
  try {
    return work();
  } finally {
    blocked.ms += Math.floor(performance.now() - startMs);
  }
}

/** The real clock for the timeouts of requests. It stands still during {@link outsideTimeouts}. */
export const timeoutClock: Clock = {
  monotonicMs: () => performance.now() - blocked.ms,
  nowMs: () => Date.now(),
  schedule(delayMs, callback) {
    let cancel: () => void;
    const arm = (leftMs: number): void => {
      const [dueMs, blockedMs] = [timeoutClock.monotonicMs() + leftMs, blocked.ms];
      cancel = systemClock.schedule(leftMs, () =>
        blocked.ms === blockedMs ? callback() : arm(dueMs - timeoutClock.monotonicMs()),
      );
    };
    arm(delayMs);
    return () => cancel();
  },
};

/** Returns the clock for timeouts, given a client's. An injected clock does not see the blocked time. */
export function timeoutClockOf(clock: Clock): Clock {
  return isSystemClock(clock) ? timeoutClock : clock;
}

/** Returns how much of a clock's time so far counts towards no timeout. */
export function blockedMsOf(clock: Clock): number {
  return isSystemClock(clock) ? blocked.ms : 0;
}
