import type { Clock } from '../../src/core/clock.ts';

interface Timer {
  readonly dueMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/**
 * A clock that moves only when a test moves it. `advance` stops at each timer on the way and lets everything that
 * waits for answers run before it goes on, so that months pass in milliseconds and in the right order.
 */
export class VirtualClock implements Clock {
  readonly #timers = new Set<Timer>();
  #steadyMs = 0;
  #wallMs: number;
  #order = 0;
  /** Called whenever time has moved: others who go by this clock may have to look again. */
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

  /** Lets everything run that does not wait for time. */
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

  /** Advances in steps until it is so. Throws when it still is not after `maxMs`. */
  async advanceUntil(done: () => boolean, maxMs: number, stepMs = 100): Promise<void> {
    for (let gone = 0; !done(); gone += stepMs) {
      if (gone >= maxMs) throw new Error(`not so within ${maxMs} ms of virtual time`);
      await this.advance(stepMs);
    }
  }

  /** The machine sleeps: the wall goes on, the steady clock and every timer stand still. */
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
