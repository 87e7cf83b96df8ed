/**
 * Work that a session, a cache or a watch starts by itself must not keep a finished process alive for long.
 * Its signal says so, because the signal reaches every timer and socket of that work.
 *
 * A hanging connection attempt or `fetchTransport` request can still delay the exit by `timeoutMs`, unless the
 * session or cache is closed.
 */

import { maxTimerMs } from './clock.ts';
import { globalState } from './global-state.ts';
import { startInterval, startTimer, stopInterval, stopTimer } from './timers.ts';

const backgroundSignals = /* @__PURE__ */ globalState('background-signals', new WeakSet<AbortSignal>());

/**
 * Returns a controller for work that does not keep the process alive. A caller who waits for that work needs
 * {@link inForeground}.
 */
export function backgroundController(): AbortController {
  const controller = new AbortController();
  backgroundSignals.add(controller.signal);
  return controller;
}

export function isBackground(signal: AbortSignal | undefined): boolean {
  return signal !== undefined && backgroundSignals.has(signal);
}

/** Keeps the process alive until the returned function is called. */
export function keepProcessAlive(): () => void {
  const timer = startInterval(() => {}, maxTimerMs);
  return () => stopInterval(timer);
}

/** This is enough for a healthy server to respond, and delays the exit only briefly during an outage. */
const graceMs = 2000;

/**
 * Keeps the process alive for the first moments of a background request, or until the returned function is
 * called. A program may be waiting for its result through a listener or an event.
 */
export function keepProcessAliveBriefly(): () => void {
  const timer = startTimer(() => {}, graceMs);
  return () => stopTimer(timer);
}

/** Keeps the process alive until `work` has ended, because a caller is waiting for it. */
export function inForeground<Value>(work: Promise<Value>): Promise<Value> {
  return work.finally(keepProcessAlive());
}
