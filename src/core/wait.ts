import { inForeground, isBackground, keepProcessAlive } from './background.ts';
import type { Clock } from './clock.ts';
import { abortedError, onAbort } from './on-abort.ts';
import { watchOf, withWatch } from './request-watch.ts';
import { timeoutClock, timeoutClockOf } from './timeout-clock.ts';

export interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  /** What the caller waits for, for the message of `ABORTED`. */
  readonly where?: string | undefined;
}

/**
 * Returns a promise that also rejects with `ABORTED` when the signal is aborted. Every abortable wait is
 * built on it.
 *
 * @param start - Begins the wait, unless the signal is already aborted. It returns a cleanup function, which
 *   is called exactly once, however the wait ends.
 */
export function abortable<Value>(
  { signal, where = 'wait' }: WaitOptions,
  start: (resolve: (value: Value) => void, reject: (error: unknown) => void) => () => void,
): Promise<Value> {
  if (signal?.aborted) return Promise.reject(abortedError(signal, where));
  return new Promise((resolve, reject) => {
    let settled = false;
    let cleanUp: (() => void) | undefined;
    const settle = (finish: () => void): void => {
      if (settled) return;
      settled = true;
      cleanUp?.();
      unsubscribe?.();
      finish();
    };
    const unsubscribe = signal && onAbort(signal, () => settle(() => reject(abortedError(signal, where))));
    cleanUp = start(
      value => settle(() => resolve(value)),
      error => settle(() => reject(error)),
    );
    if (settled) cleanUp();
  });
}

/**
 * Waits for `work` until the signal is aborted. An abort ends only the wait, and the work continues for other
 * callers.
 */
export function waitFor<Value>(work: Promise<Value>, options: WaitOptions): Promise<Value> {
  if (options.signal === undefined) return work;
  work.catch(() => {}); // A rejection after the abort would otherwise be unhandled.
  return abortable(options, (resolve, reject) => {
    work.then(resolve, reject);
    return () => {};
  });
}

/**
 * Like {@link waitFor}, for work that runs in the background. It keeps the process alive meanwhile, unless the
 * caller is background work too.
 */
export function waitForBackground<Value>(work: Promise<Value>, options: WaitOptions): Promise<Value> {
  const waiting = waitFor(work, options);
  return isBackground(options.signal) ? waiting : inForeground(waiting);
}

/**
 * Waits for `work` for at most `limitMs`, and returns `undefined` on timeout. A timeout does not cancel the
 * work.
 */
export function waitAtMost<Value>(
  limitMs: number,
  work: Promise<Value>,
  { clock = timeoutClock, ...options }: WaitOptions & { readonly clock?: Clock | undefined } = {},
): Promise<{ readonly value: Value } | undefined> {
  work.catch(() => {});
  return abortable(options, (resolve, reject) => {
    work.then(value => resolve({ value }), reject);
    return schedule(timeoutClockOf(clock), limitMs, options, () => resolve(undefined));
  });
}

/**
 * Runs `work` for at most `limitMs`, and returns `undefined` on timeout. The signal that `work` receives is
 * aborted as soon as nobody is waiting for the result.
 */
export function runAtMost<Value>(
  limitMs: number,
  work: (signal: AbortSignal) => Promise<Value>,
  options: WaitOptions = {},
): Promise<{ readonly value: Value } | undefined> {
  return abortable(options, (resolve, reject) => {
    const controller = withWatch(new AbortController(), watchOf(options.signal));
    let running = true;
    work(controller.signal).then(
      value => {
        running = false;
        resolve({ value });
      },
      (error: unknown) => {
        running = false;
        reject(error);
      },
    );
    const cancel = schedule(timeoutClock, limitMs, options, () => resolve(undefined));
    return () => {
      cancel();
      if (running) controller.abort(options.signal?.reason);
    };
  });
}

/** Waits for `delayMs`. */
export function sleep(clock: Clock, delayMs: number, options: WaitOptions = {}): Promise<void> {
  return abortable(options, resolve => schedule(clock, delayMs, options, resolve));
}

/**
 * Schedules a callback and keeps the process alive until it runs, because a caller is waiting for it. The
 * timers of a `Clock` alone would let the process exit, which is right only for background work.
 */
function schedule(clock: Clock, delayMs: number, { signal }: WaitOptions, callback: () => void): () => void {
  const cancel = clock.schedule(delayMs, callback);
  const release = isBackground(signal) ? undefined : keepProcessAlive();
  return () => {
    release?.();
    cancel();
  };
}
