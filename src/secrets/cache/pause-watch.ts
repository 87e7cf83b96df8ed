import { type Clock, systemClock } from '../../core/clock.ts';

const tickMs = 250;
/** A timer that is less late than this shows only a busy process. */
const minPauseMs = 1000;

/**
 * Detects time in which the process did not run: a frozen serverless function, a throttled container or a
 * blocked event loop. The clocks keep running then, so only a late timer shows it.
 */
export class PauseWatch {
  readonly #clock: Clock;
  readonly #onPause: (pausedMs: number) => void;
  #seenMs: number;
  #seenRealMs = systemClock.monotonicMs();
  #wasPaused = false;
  #cancel: (() => void) | undefined;

  constructor(clock: Clock, onPause: (pausedMs: number) => void) {
    this.#clock = clock;
    this.#onPause = onPause;
    this.#seenMs = clock.monotonicMs();
    this.#tick();
  }

  /** Reports a pause that the timer has not seen yet, and returns whether there has been any. */
  check(): boolean {
    const [nowMs, realMs] = [this.#clock.monotonicMs(), systemClock.monotonicMs()];
    // An injected clock that is advanced in one step makes timers late too, but takes no real time.
    const pausedMs = Math.min(nowMs - this.#seenMs, realMs - this.#seenRealMs) - tickMs;
    this.#seenMs = nowMs;
    this.#seenRealMs = realMs;
    if (pausedMs >= minPauseMs) {
      this.#wasPaused = true;
      this.#onPause(pausedMs);
    }
    return this.#wasPaused;
  }

  stop(): void {
    this.#cancel?.();
  }

  #tick(): void {
    this.check();
    this.#cancel = this.#clock.schedule(tickMs, () => this.#tick());
  }
}
