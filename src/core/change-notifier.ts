import type { Clock } from './clock.ts';
import { notify } from './notify.ts';

export interface ChangeNotifierOptions {
  readonly clock: Clock;
  /** Called each time the listener throws or rejects. */
  readonly onError: (error: unknown) => void;
  /** Called after each call of the listener, when `uses` may have changed. */
  readonly onSettled?: (() => void) | undefined;
  /** The delay before a failed call is retried. By default it doubles from 250 ms up to 30 s. */
  readonly retryMs?: number | undefined;
  /** Restores the async context for a retry, because a custom clock may run its timers in any. */
  readonly inContext?: (retry: () => void) => void;
}

/**
 * Delivers changes to one listener, one at a time and in order. A failed call is reported and retried. A
 * value that is superseded before it is delivered is skipped, so the listener always ends up with the latest
 * one.
 */
export class ChangeNotifier<Value> {
  readonly #listener: (value: Value) => unknown;
  readonly #options: ChangeNotifierOptions;
  #accepted: Value;
  #latest: Value;
  #call: { readonly value: Value; readonly startedMs: number } | undefined;
  #failure: { readonly error: unknown; readonly value: Value; readonly count: number } | undefined;
  #running: Promise<void> | undefined;
  #cancelRetry: (() => void) | undefined;
  #closed = false;

  /** @param first - The value that the listener already has. */
  constructor(first: Value, listener: (value: Value) => unknown, options: ChangeNotifierOptions) {
    this.#accepted = first;
    this.#latest = first;
    this.#listener = listener;
    this.#options = options;
  }

  /** The last value that the listener accepted. */
  get accepted(): Value {
    return this.#accepted;
  }

  /** The error of the last call, until a call succeeds. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  /** Whether the listener is failing, or its current call has taken more than a second. */
  get isLagging(): boolean {
    const callMs = this.#call === undefined ? 0 : this.#options.clock.monotonicMs() - this.#call.startedMs;
    return this.#failure !== undefined || callMs > 1000;
  }

  /** Whether the listener has this value, is changing to it, or may have changed to it before it failed. */
  uses(value: Value): boolean {
    return (
      value === this.#accepted ||
      [this.#call, this.#failure].some(call => call !== undefined && call.value === value)
    );
  }

  /** Calls the listener now, or when its running call has ended. */
  offer(value: Value): void {
    this.#latest = value;
    this.#next();
  }

  /** Stops calling the listener. Resolves when the current call has finished. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelRetry?.();
    await Promise.resolve(); // the listener itself may be the caller, before `#running` is set
    await this.#running;
  }

  #next(): void {
    this.#cancelRetry?.();
    if (this.#closed || this.#call !== undefined || this.#latest === this.#accepted) return;
    this.#running = this.#deliver(this.#latest);
  }

  async #deliver(value: Value): Promise<void> {
    const { clock, onError, onSettled, retryMs, inContext = retry => retry() } = this.#options;
    const listener = this.#listener;
    this.#call = { value, startedMs: clock.monotonicMs() };
    try {
      await (async () => listener(value))();
      this.#accepted = value;
      this.#failure = undefined;
    } catch (error) {
      this.#failure = { error, value, count: (this.#failure?.count ?? 0) + 1 };
      notify(onError, error);
    }
    this.#call = undefined;
    if (value !== this.#latest) {
      this.#next();
    } else if (this.#failure !== undefined && !this.#closed) {
      const delayMs = retryMs ?? Math.min(250 * 2 ** (this.#failure.count - 1), 30_000);
      this.#cancelRetry = clock.schedule(delayMs, () => inContext(() => this.#next()));
    }
    onSettled?.();
  }
}
