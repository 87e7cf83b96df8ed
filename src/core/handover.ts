import type { Clock } from './clock.ts';
import { notify } from './notify.ts';

export interface HandoverOptions {
  readonly clock: Clock;
  /** Called each time the listener throws or rejects. */
  readonly onError: (error: unknown) => void;
  /** Called after each call of the listener, when `uses` may have changed. */
  readonly onSettled?: (() => void) | undefined;
  /** The delay before a failed call is repeated. By default it doubles from 250 ms up to 30 s. */
  readonly retryMs?: number | undefined;
}

/**
 * Hands changes to one listener, one at a time and in order. A call that fails is reported and repeated. A value that is
 * replaced before its turn is left out, so the listener always ends with the newest.
 */
export class Handover<Value> {
  readonly #listener: (value: Value) => unknown;
  readonly #options: HandoverOptions;
  #taken: Value;
  #newest: Value;
  #call: { readonly value: Value; readonly startedMs: number } | undefined;
  #failure: { readonly error: unknown; readonly value: Value; readonly count: number } | undefined;
  #running: Promise<void> | undefined;
  #cancelRetry: (() => void) | undefined;
  #closed = false;

  /** @param first - What the listener has already. */
  constructor(first: Value, listener: (value: Value) => unknown, options: HandoverOptions) {
    this.#taken = first;
    this.#newest = first;
    this.#listener = listener;
    this.#options = options;
  }

  /** The last value that the listener accepted. */
  get taken(): Value {
    return this.#taken;
  }

  /** Set from a failed call until one succeeds. */
  get failure(): { readonly error: unknown } | undefined {
    return this.#failure;
  }

  /** Whether the listener fails, or its call has taken more than a second. */
  get lags(): boolean {
    const callMs = this.#call === undefined ? 0 : this.#options.clock.monotonicMs() - this.#call.startedMs;
    return this.#failure !== undefined || callMs > 1000;
  }

  /** Whether the listener has this value, is changing to it, or may have changed to it before it failed. */
  uses(value: Value): boolean {
    return (
      value === this.#taken ||
      [this.#call, this.#failure].some(call => call !== undefined && call.value === value)
    );
  }

  /** Calls the listener now, or when its running call has ended. */
  offer(value: Value): void {
    this.#newest = value;
    this.#next();
  }

  /** Starts no further call. Resolves when the running one has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelRetry?.();
    await Promise.resolve(); // the listener itself may be the caller, before `#running` is set
    await this.#running;
  }

  #next(): void {
    this.#cancelRetry?.();
    if (this.#closed || this.#call !== undefined || this.#newest === this.#taken) return;
    this.#running = this.#deliver(this.#newest);
  }

  async #deliver(value: Value): Promise<void> {
    const { clock, onError, onSettled, retryMs } = this.#options;
    const listener = this.#listener;
    this.#call = { value, startedMs: clock.monotonicMs() };
    try {
      await (async () => listener(value))();
      this.#taken = value;
      this.#failure = undefined;
    } catch (error) {
      this.#failure = { error, value, count: (this.#failure?.count ?? 0) + 1 };
      notify(onError, error);
    }
    this.#call = undefined;
    if (value !== this.#newest) {
      this.#next();
    } else if (this.#failure !== undefined && !this.#closed) {
      const delayMs = retryMs ?? Math.min(250 * 2 ** (this.#failure.count - 1), 30_000);
      this.#cancelRetry = clock.schedule(delayMs, () => this.#next());
    }
    onSettled?.();
  }
}
