import { longestTimerMs } from '../core/clock.ts';
import { onAbort } from '../core/on-abort.ts';
import { TransportTimeout } from './transport.ts';

export interface RequestTimerOptions {
  /** Longest time without progress, in milliseconds. */
  readonly timeoutMs: number | undefined;
  /** Longest time in total, in milliseconds, until `unlimited` is called. */
  readonly totalTimeoutMs?: number | undefined;
  readonly signal: AbortSignal | undefined;
  /** Is called once, after a timeout or when the caller aborts. */
  readonly breakOff: (reason: unknown) => void;
  /** Returns whether nothing was sent yet. */
  readonly isUnsent?: () => boolean;
}

/** Ends a request after a timeout, or when its signal is aborted. The time counts from the first `again`. */
export class RequestTimer {
  /** Why the request was ended. */
  reason: unknown;
  readonly #options: RequestTimerOptions;
  readonly #leave: (() => void) | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #lastSignMs = 0;
  #endsMs: number | undefined;
  #stopped = false;

  constructor(options: RequestTimerOptions) {
    this.#options = options;
    const { signal } = options;
    if (signal !== undefined) this.#leave = onAbort(signal, () => this.end(signal.reason));
  }

  /**
   * Reports progress, which restarts the timeout. Returns false if the request has ended. The running timer stays and
   * checks the time when it fires.
   */
  again(): boolean {
    if (!this.#stopped) {
      this.#lastSignMs = performance.now();
      if (this.#timer === undefined) this.#wait(this.#lastSignMs);
    }
    return !this.#stopped;
  }

  /** Stops the timeout while we do not wait for the server. */
  pause(): void {
    // Node then keeps its list for timers of this length, instead of building it again for the next request.
    this.#timer?.unref?.();
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Removes the limit for the total time. */
  unlimited(): void {
    this.#endsMs = Number.POSITIVE_INFINITY;
  }

  stop(): void {
    this.pause();
    this.#stopped = true;
    this.#leave?.();
  }

  /** Ends the request. */
  end(reason: unknown): void {
    if (this.#stopped) return;
    this.reason = reason;
    this.stop();
    this.#options.breakOff(reason);
  }

  #wait(nowMs: number): void {
    const { timeoutMs = Number.POSITIVE_INFINITY, totalTimeoutMs = Number.POSITIVE_INFINITY } = this.#options;
    this.#endsMs ??= nowMs + totalTimeoutMs;
    const atMs = Math.min(this.#lastSignMs + timeoutMs, this.#endsMs);
    if (atMs === Number.POSITIVE_INFINITY) return;
    const leftMs = Math.ceil(atMs - nowMs);
    this.#timer = setTimeout(() => this.#onTimer(), Math.min(leftMs, longestTimerMs));
  }

  #onTimer(): void {
    const { timeoutMs = Number.POSITIVE_INFINITY, totalTimeoutMs = 0, isUnsent } = this.#options;
    const nowMs = performance.now();
    // If both limits have passed, there was no progress at all.
    if (nowMs >= this.#lastSignMs + timeoutMs) this.end(new TransportTimeout(timeoutMs, isUnsent?.()));
    else if (nowMs >= (this.#endsMs as number))
      this.end(new TransportTimeout(totalTimeoutMs, isUnsent?.(), 'complete answer'));
    else this.#wait(nowMs);
  }
}
