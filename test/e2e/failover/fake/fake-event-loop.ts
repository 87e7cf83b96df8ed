import type { Clock } from '../../../../src/core/clock.ts';

/** The timers of the callers' process, which can be blocked while the servers keep running. */
export class FakeEventLoop implements Clock {
  readonly #clock: Clock;
  /** Timers that are due together share one of the virtual clock, which is too slow for the thousands of a backlog. */
  readonly #batches = new Map<number, { readonly timers: Set<() => void>; readonly cancel: () => void }>();
  #blockedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  schedule(delayMs: number, callback: () => void): () => void {
    const dueMs = this.monotonicMs() + Math.max(0, delayMs);
    const batch = this.#batches.get(dueMs) ?? {
      timers: new Set(),
      cancel: this.#clock.schedule(delayMs, () => this.#fire(dueMs)),
    };
    const timer = (): void => callback();
    this.#batches.set(dueMs, batch);
    batch.timers.add(timer);
    return () => {
      batch.timers.delete(timer);
      if (batch.timers.size > 0 || this.#batches.get(dueMs) !== batch) return;
      this.#batches.delete(dueMs);
      batch.cancel();
    };
  }

  block(ms: number): void {
    this.#blockedUntilMs = this.monotonicMs() + ms;
  }

  /** Waits until the process reads its sockets. After a block, Node runs the overdue timers first. */
  async poll(): Promise<void> {
    const leftMs = this.#blockedUntilMs - this.monotonicMs();
    if (leftMs >= 0) await new Promise<void>(resolve => this.schedule(leftMs + 1, resolve));
  }

  #fire(dueMs: number): void {
    const leftMs = this.#blockedUntilMs - this.monotonicMs();
    if (leftMs > 0) {
      this.#clock.schedule(leftMs, () => this.#fire(dueMs));
      return;
    }
    const timers = this.#batches.get(dueMs)?.timers ?? [];
    this.#batches.delete(dueMs);
    for (const timer of timers) timer();
  }
}
