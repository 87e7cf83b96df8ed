import { type Clock, clockJumps } from '../core/clock.ts';

/** A steady time that also counts the time for which the machine slept, as the server's clock does. */
export class ElapsedTime {
  readonly #readClocks: ReturnType<typeof clockJumps>;
  #seenMs = 0;
  #reportedMs = 0;

  constructor(clock: Clock) {
    this.#readClocks = clockJumps(clock);
  }

  /** How far this time was ahead of the steady clock when it was last read. */
  get sleptMs(): number {
    return Math.max(this.#seenMs, this.#reportedMs);
  }

  nowMs(): number {
    const { nowMs, jumpedMs } = this.#readClocks();
    this.#seenMs += jumpedMs;
    return nowMs + this.sleptMs;
  }

  /** Adds a jump that a session noticed. One that both notice counts once. */
  report(jumpedMs: number): void {
    this.#reportedMs += jumpedMs;
  }
}
