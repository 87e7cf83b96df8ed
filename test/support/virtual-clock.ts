import type { Clock } from '../../src/core/clock.ts';

interface Timer {
  readonly dueMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/**
 * A clock that moves only when a test advances it. `advance` stops at each timer and lets pending promises settle
 * before it continues, so that months pass in milliseconds and in the right order.
 */
export class VirtualClock implements Clock {
  readonly #timers = new Set<Timer>();
  #steadyMs = 0;
  #wallMs: number;
  #order = 0;
  /** Called whenever time has advanced, so that other users of this clock can check their timers. */
  onMove: () => void = () => {};

  constructor(startMs: number = Date.UTC(2026, 0, 1)) {
    this.#wallMs = startMs;
  }

  monotonicMs(): number {
    return this.#steadyMs;
  }

  nowMs(): number {
    return this.#wallMs;
  }

  schedule(delayMs: number, callback: () => void): () => void {
    const timer = { dueMs: this.#steadyMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  /** How many timers are set. */
  get timers(): number {
    return this.#timers.size;
  }

  /** Runs all pending work that does not wait for a timer. */
  async settle(): Promise<void> {
    for (let round = 0; round < 2; round++) await new Promise(resolve => setImmediate(resolve));
  }

  async advance(ms: number): Promise<void> {
    const untilMs = this.#steadyMs + ms;
    await this.settle();
    for (let timer = this.#next(); timer !== undefined && timer.dueMs <= untilMs; timer = this.#next()) {
      this.#moveTo(Math.max(timer.dueMs, this.#steadyMs));
      this.#timers.delete(timer);
      timer.callback();
      await this.settle();
    }
    this.#moveTo(untilMs);
    await this.settle();
  }

  /** Advances in steps until `done` returns true. Throws if that takes more than `maxMs`. */
  async advanceUntil(done: () => boolean, maxMs: number, stepMs = 100): Promise<void> {
    for (let elapsedMs = 0; !done(); elapsedMs += stepMs) {
      if (elapsedMs >= maxMs) throw new Error(`the condition was not met within ${maxMs} ms of virtual time`);
      await this.advance(stepMs);
    }
  }

  /** Simulates a suspend: the wall clock advances, while the monotonic clock and all timers stand still. */
  sleepMachine(ms: number): void {
    this.#wallMs += ms;
  }

  #next(): Timer | undefined {
    let first: Timer | undefined;
    for (const timer of this.#timers) {
      if (
        first === undefined ||
        timer.dueMs < first.dueMs ||
        (timer.dueMs === first.dueMs && timer.order < first.order)
      ) {
        first = timer;
      }
    }
    return first;
  }

  #moveTo(ms: number): void {
    this.#wallMs += ms - this.#steadyMs;
    this.#steadyMs = ms;
    this.onMove();
  }
}
