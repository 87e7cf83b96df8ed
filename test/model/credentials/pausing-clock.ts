import { setImmediate } from 'node:timers/promises';
import type { Clock } from '../../../src/core/clock.ts';
import type { FakeVault } from '../../../src/testing/index.ts';

/** The clock of a process that can be frozen or suspended while the fake's time continues. */
export class PausingClock implements Clock {
  /** How far somebody set the wall clock ahead. */
  aheadMs = 0;
  readonly #server: FakeVault['clock'];
  readonly #timers = new Set<{ readonly dueMs: number; readonly callback: () => void }>();
  #steadyMs = 0;

  constructor(fake: Pick<FakeVault, 'clock'>) {
    this.#server = fake.clock;
    this.#server.freeze();
  }

  monotonicMs(): number {
    return this.#steadyMs;
  }

  nowMs(): number {
    return this.#server.now() + this.aheadMs;
  }

  schedule(delayMs: number, callback: () => void): () => void {
    const timer = { dueMs: this.#steadyMs + Math.ceil(delayMs), callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise(resolve => this.schedule(delayMs, resolve));
  }

  /** Advances both clocks without running any timer. */
  freeze(ms: number): void {
    this.#steadyMs += ms;
    this.#server.advance(ms);
  }

  /** Advances only the wall clock. */
  suspend(ms: number): void {
    this.#server.advance(ms);
  }

  /** Runs each timer at its time. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#steadyMs + ms;
    for (;;) {
      await setImmediate();
      const [next] = [...this.#timers].sort((one, other) => one.dueMs - other.dueMs);
      if (next === undefined || next.dueMs > untilMs) return this.freeze(untilMs - this.#steadyMs);
      this.freeze(Math.max(0, next.dueMs - this.#steadyMs));
      this.#timers.delete(next);
      next.callback();
    }
  }
}
