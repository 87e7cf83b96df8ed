import { type Clock, systemClock } from '../../core/clock.ts';

const minTickMs = 250;
/** The longer a read has been silent, the less a short pause matters, so a tick grows to this share of that time. */
const tickShare = 1 / 16;
/** Outlasts a read with the default limits. A mock may never settle, and `runAllTimersAsync()` must still end. */
const maxWatchMs = 120_000;
/** A timer that is less late than this shows only a busy process. */
const minPauseMs = 1000;

/**
 * Detects time in which the process did not run: a frozen serverless function, a throttled container or a
 * blocked event loop. The clocks keep running then, so only a late timer shows it. After the last timer, nothing
 * proves that the process is running, so a long gap between checks counts as a pause.
 */
export class PauseWatch {
  readonly #clock: Clock;
  readonly #onPause: (pausedMs: number) => void;
  #seenMs: number;
  #seenRealMs = systemClock.monotonicMs();
  #tickMs = minTickMs;
  #watchedMs = 0;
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
    const pausedMs = Math.min(nowMs - this.#seenMs, realMs - this.#seenRealMs) - this.#tickMs;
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
    if (this.#watchedMs >= maxWatchMs) return;
    this.#tickMs = Math.max(minTickMs, Math.floor(this.#watchedMs * tickShare));
    this.#watchedMs += this.#tickMs;
    this.#cancel = this.#clock.schedule(this.#tickMs, () => this.#tick());
  }
}
