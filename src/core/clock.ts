/** Where time comes from. Tests pass their own. */
export interface Clock {
  /** Milliseconds that never jump, for measuring how long something took. */
  monotonicMs(): number;
  /** Milliseconds since 1970, for what people read. */
  nowMs(): number;
  /** Calls `callback` once after `delayMs`. Returns a function that cancels it. Never keeps the process alive. */
  schedule(delayMs: number, callback: () => void): () => void;
}

/** `setTimeout` takes a longer delay for 1 ms. A literal, because bundlers keep an unused `2 ** 31 - 1`. */
export const longestTimerMs = 0x7fff_ffff;

/** Real time. A delay past 24.8 days, which `setTimeout` turns into 1 ms, is waited for in pieces. */
export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  nowMs: () => Date.now(),
  schedule(delayMs, callback) {
    let timer: ReturnType<typeof setTimeout>;
    const arm = (left: number): void => {
      const piece = Math.min(Math.max(left, 0), longestTimerMs);
      timer = setTimeout(() => (left > piece ? arm(left - piece) : callback()), piece);
      if (typeof timer === 'object' && 'unref' in timer) timer.unref();
    };
    arm(delayMs);
    return () => clearTimeout(timer);
  },
};

/** A time of the steady clock as a date; none for never. */
export function dateOf(clock: Clock, atMs: number): Date | undefined {
  return Number.isFinite(atMs) ? new Date(clock.nowMs() + atMs - clock.monotonicMs()) : undefined;
}

/** A wall clock that runs ahead by less than this was only adjusted. */
const shortestJumpMs = 2000;

/**
 * Finds out when the wall clock ran ahead of the steady clock, which stops while the machine sleeps. Each call of the
 * returned function reads both clocks. It returns the steady time, and how far the wall clock jumped since the last call.
 */
export function clockJumps(clock: Clock): () => { readonly nowMs: number; readonly jumpedMs: number } {
  let steadyMs = clock.monotonicMs();
  let wallMs = clock.nowMs();
  return () => {
    const nowMs = clock.monotonicMs();
    const passedMs = nowMs - steadyMs;
    const aheadMs = clock.nowMs() - wallMs - passedMs;
    steadyMs = nowMs;
    wallMs += passedMs + aheadMs;
    // Time services adjust a clock by up to 0.05 percent. That is not a jump.
    return { nowMs, jumpedMs: aheadMs > shortestJumpMs + passedMs / 1000 ? aheadMs : 0 };
  };
}

/** Uniform in [0, 1). Tests pass their own. */
export type Random = () => number;
