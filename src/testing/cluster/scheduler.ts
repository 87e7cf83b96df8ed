import type { FakeClock } from '../controls/fake-clock.ts';
import { setWeakTimer } from '../controls/weak-timer.ts';

/** A frozen clock can stay just before a due time, which must not keep the process busy. */
const minDelayMs = 20;

/** The work that a server does by itself, such as elections, expiry and rotation. */
export interface DueWork {
  run(): void;
  /** Nothing is due before this time, which may be `Infinity`. */
  nextMs(): number;
  /** Whether a listener or stub could notice the work without a request. If not, it needs no timer. */
  isObserved(): boolean;
}

/** Runs due work between requests: when a test advances the clock, and when real time reaches it. */
export class Scheduler {
  readonly #clock: FakeClock;
  readonly #work: DueWork;
  #holds = 0;
  #isStopped = false;
  #isRescheduling = false;
  #cancelTimer: (() => void) | undefined;
  /** An error of a callback on real time, where there is no caller to throw it to. */
  #failure: { readonly error: unknown } | undefined;

  constructor(clock: FakeClock, work: DueWork) {
    this.#clock = clock;
    this.#work = work;
  }

  /** Runs what is due, unless a listener or stub calls it in the middle of another operation. */
  catchUp(): void {
    if (this.#holds === 0 && !this.#isStopped) this.hold(() => this.#work.run());
  }

  /** Runs an operation that due work must not interrupt, and that may change what is due next. */
  hold<T>(operation: () => T): T {
    const failure = this.#failure;
    this.#failure = undefined;
    this.#holds++;
    try {
      if (failure) throw failure.error;
      return operation();
    } finally {
      this.#holds--;
      if (this.#work.isObserved()) this.reschedule();
    }
  }

  /** Sets the timer again in a microtask, when the caller has finished its changes. */
  reschedule(): void {
    if (this.#isRescheduling) return;
    this.#isRescheduling = true;
    // Fake timers can replace `queueMicrotask`.
    void Promise.resolve().then(() => {
      this.#isRescheduling = false;
      this.#setTimer();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  #setTimer(): void {
    this.#cancelTimer?.();
    if (this.#isStopped || this.#failure || !this.#work.isObserved()) return;
    const nextMs = this.#work.nextMs();
    if (nextMs === Number.POSITIVE_INFINITY) return;
    this.#cancelTimer = setWeakTimer(this.#onTimer, Math.max(nextMs - this.#clock.now(), minDelayMs));
  }

  readonly #onTimer = (): void => {
    try {
      this.catchUp();
    } catch (error) {
      this.#failure = { error };
    }
  };
}
