import { captureContext } from '#platform';
import { backgroundController, inForeground } from '../../core/background.ts';
import { checkNumber, checkTimeLimit } from '../../core/check-number.ts';
import { clientOf } from '../../core/client-of.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { abortedError, onAbort } from '../../core/on-abort.ts';
import { sessionOf } from '../../core/session-link.ts';
import { abortable } from '../../core/wait.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { CallerFallback, type Send } from '../caller-fallback.ts';
import { isPastDeadline } from '../deadline.ts';
import { WatchReport } from './watch-report.ts';
import type { PollOptions, WatchHandle, WatchSecretClient, WatchSource } from './watch-types.ts';

/** It passes its reads to `send`, which may run them in the async context of a caller of `check`. */
type Check = (send: Send) => Promise<void>;

/** Runs the checks of a watch one at a time, until it is closed, its signal fires, or its session closes. */
export class Poller {
  readonly client: WatchSecretClient;
  /**
   * Reads from the active node, because a stale response from a standby would look like a reverted change.
   */
  readonly vault: Requester;
  readonly call: CallOptions & { readonly signal: AbortSignal; readonly mayBeStale: true };
  readonly report: WatchReport;
  readonly #where: string;
  readonly #intervalMs: number;
  readonly #own = backgroundController();
  /** Anyone may call `check` or `close`, and `headers` or a listener may depend on the context. */
  readonly #inContext = captureContext();
  readonly #signals: readonly AbortSignal[];
  #deferredDeadline: AbortSignal | undefined;
  #running: Promise<void> | undefined;
  #queued: Promise<void> | undefined;
  /** Those who have called `check` since the last check began. */
  #callers: CallerFallback;

  constructor(where: string, source: WatchSource, options: PollOptions) {
    const { intervalMs = 10_000, timeoutMs, signal } = options;
    this.client = clientOf(source);
    this.#intervalMs = checkNumber('intervalMs', intervalMs, { unit: 'milliseconds' });
    if (timeoutMs !== undefined) checkTimeLimit('timeoutMs', timeoutMs);
    if (signal && typeof signal.addEventListener !== 'function')
      throw new InvalidInputError('signal', 'must be an AbortSignal');
    const session = 'vault' in source ? source : sessionOf<{ vault: unknown; signal: AbortSignal }>(source);
    this.#signals = [signal, session?.signal].flatMap(each => each ?? []);
    this.#where = where;
    this.#callers = new CallerFallback(this.client);
    this.vault = this.client.withReads('leader');
    // Where only a standby can be reached, a later poll sees the change.
    this.call = { signal: this.#own.signal, timeoutMs, mayBeStale: true };
    this.report = new WatchReport(where, this.client.clock, options);
  }

  get closed(): boolean {
    return [this.#own.signal, ...this.#signals].some(signal => this.#closes(signal));
  }

  /**
   * Runs the first read. Its failure ends the watch.
   *
   * @param deadline - A signal whose deadline `read` handles itself. It closes the watch only afterwards.
   */
  async open<Value>(read: () => Promise<Value>, deadline?: AbortSignal): Promise<Value> {
    this.#deferredDeadline = deadline;
    try {
      return await inForeground(this.#run(read));
    } catch (error) {
      this.#close();
      throw error;
    } finally {
      this.#deferredDeadline = undefined;
    }
  }

  /** Polls in the background, until the watch is closed. Never rejects. */
  async poll(check: Check): Promise<void> {
    const { clock } = this.client;
    const forget = this.#followSignals();
    while (!this.closed) {
      const delayMs = this.#intervalMs * (1 - this.client.random() / 10);
      try {
        await abortable<void>(this.call, resolve => clock.schedule(delayMs, resolve));
        await this.#enqueue(check);
      } catch (error) {
        if (!this.closed) this.report.pollFailed(error);
      }
    }
    forget();
  }

  /** Runs one check in the background. Never rejects. */
  async pollOnce(check: Check): Promise<void> {
    await this.#enqueue(check).catch((error: unknown) => this.closed || this.report.pollFailed(error));
  }

  /** Returns the methods that the caller gets. */
  handle(check: Check): WatchHandle & { check: () => Promise<void> } {
    const { feed } = this.report;
    return {
      events: feed,
      onEvent: listener => feed.listen(listener),
      health: () => this.report.health(this.closed),
      check: () => inForeground(this.#callers.during(() => this.#inContext(() => this.#enqueue(check)))),
      close: () => this.#close(),
      [Symbol.asyncDispose]: async () => this.#close(),
    };
  }

  /**
   * Queues a check. A running one may have missed the caller's write, so all calls during it share the next
   * one.
   */
  #enqueue(check: Check): Promise<void> {
    const start = (): Promise<void> => {
      const { send } = this.#callers;
      this.#callers = new CallerFallback(this.client);
      this.#queued = undefined;
      this.#running = this.#run(() => check(send))
        .catch((error: unknown) => {
          this.report.checkFailed(error);
          throw error;
        })
        .finally(() => {
          this.#running = undefined;
        });
      return this.#running;
    };
    this.#queued ??= this.#running?.then(start, start);
    return this.#queued ?? start();
  }

  async #run<Value>(read: () => Promise<Value>): Promise<Value> {
    const startMs = this.client.clock.nowMs();
    const forget = this.#followSignals();
    try {
      if (this.closed) throw abortedError(this.#own.signal, this.#where);
      const value = await read();
      this.report.checked(startMs);
      return value;
    } finally {
      forget();
    }
  }

  /**
   * Listens to the signals only while there is work, so that a session does not retain every configuration
   * that was ever loaded.
   */
  #followSignals(): () => void {
    const stops = this.#signals.map(signal => {
      const follow = (): void => {
        if (this.#closes(signal)) this.#close(signal.reason);
      };
      follow();
      return onAbort(signal, follow);
    });
    return () => stops.forEach(stop => void stop());
  }

  #closes(signal: AbortSignal): boolean {
    return signal.aborted && !(signal === this.#deferredDeadline && isPastDeadline(signal));
  }

  #close(reason?: unknown): void {
    if (this.#own.signal.aborted) return;
    this.#own.abort(reason);
    this.#inContext(() => this.report.emit({ type: 'closed' }));
    this.report.feed.close();
  }
}
