import { startTimer, stopTimer, type Timer, unrefTimer } from './timers.ts';

/** The source of time and timers. Tests can pass their own. */
export interface Clock {
  /** Returns a monotonic time in milliseconds, for measuring durations. */
  monotonicMs(): number;
  /** Returns the wall-clock time in milliseconds since 1970, for timestamps that people read. */
  nowMs(): number;
  /**
   * Calls `callback` once after `delayMs`. Returns a function that cancels it. Never keeps the process alive.
   */
  schedule(delayMs: number, callback: () => void): () => void;
}

/**
 * `setTimeout` treats any longer delay as 1 ms. This is a literal, because bundlers do not remove an unused
 * `2 ** 31 - 1`.
 */
export const maxTimerMs = 0x7fff_ffff;

const realKey = Symbol.for('@org/vault-lifecycle/real-clock');

function markAsReal(clock: Clock): Clock {
  return Object.defineProperty(clock, realKey, { value: true });
}

/** Returns whether this is the `systemClock` of any copy of the package. */
export function isSystemClock(clock: Clock): boolean {
  return Object.hasOwn(clock, realKey);
}

/**
 * The real clock. A delay of more than 24.8 days, which `setTimeout` would treat as 1 ms, is split into
 * several timers.
 */
export const systemClock: Clock = /* @__PURE__ */ markAsReal({
  monotonicMs: () => performance.now(),
  nowMs: () => Date.now(),
  schedule(delayMs, callback) {
    let timer: Timer;
    const arm = (left: number): void => {
      const timerMs = Math.min(Math.max(left, 0), maxTimerMs);
      timer = startTimer(() => (left > timerMs ? arm(left - timerMs) : callback()), timerMs);
      unrefTimer(timer);
    };
    arm(delayMs);
    return () => stopTimer(timer);
  },
});

/** Converts a monotonic time to a date. Returns `undefined` for an infinite time, which means never. */
export function dateOf(clock: Clock, atMs: number): Date | undefined {
  return Number.isFinite(atMs) ? new Date(clock.nowMs() + atMs - clock.monotonicMs()) : undefined;
}

/** If the wall clock moves ahead by less than this, it was only adjusted. */
const minJumpMs = 2000;

/**
 * Detects when the wall clock jumps ahead of the monotonic clock, which stops while the machine is suspended.
 * Each call of the returned function reads both clocks. It returns the monotonic time, and how far the wall
 * clock has jumped since the previous call.
 */
export function clockJumps(clock: Clock): () => { readonly nowMs: number; readonly jumpedMs: number } {
  let lastMonotonicMs = clock.monotonicMs();
  let wallMs = clock.nowMs();
  return () => {
    const nowMs = clock.monotonicMs();
    const passedMs = nowMs - lastMonotonicMs;
    const aheadMs = clock.nowMs() - wallMs - passedMs;
    lastMonotonicMs = nowMs;
    wallMs += passedMs + aheadMs;
    // Time services adjust a clock by up to 0.05 percent. That is not a jump.
    return { nowMs, jumpedMs: aheadMs > minJumpMs + passedMs / 1000 ? aheadMs : 0 };
  };
}

/** Returns a uniformly distributed number in [0, 1). Tests can pass their own function. */
export type Random = () => number;
