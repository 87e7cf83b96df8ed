import { type Clock, clockJumps } from '../core/clock.ts';

/** A monotonic time that also counts the time for which the machine was suspended, as the server does. */
export class ElapsedTime {
  readonly #readClocks: ReturnType<typeof clockJumps>;
  #seenMs = 0;
  #reportedMs = 0;

  constructor(clock: Clock) {
    this.#readClocks = clockJumps(clock);
  }

  /** How far this time was ahead of the monotonic clock when it was last read. */
  get sleptMs(): number {
    return Math.max(this.#seenMs, this.#reportedMs);
  }

  nowMs(): number {
    const { nowMs, jumpedMs } = this.#readClocks();
    this.#seenMs += jumpedMs;
    return nowMs + this.sleptMs;
  }

  /** Adds a clock jump that a session detected. A jump that this class also detected is counted only once. */
  report(jumpedMs: number): void {
    this.#reportedMs += jumpedMs;
  }
}
