import timers from 'node:timers';
import { unrefTimer } from '../../core/timers.ts';

// Fake timers also replace the members of this module, so they are read before any test runs.
const { setTimeout, clearTimeout } = timers;

const maxDelayMs = 2 ** 31 - 1;

/**
 * Sets a timer on real time that keeps neither the process nor `callback` alive. It is hidden from fake timers,
 * because `runAllTimers()` would jump to every expiry, and never end with a static role. It fires early if the delay
 * exceeds Node's limit of 24 days. Returns a function that cancels it.
 */
export function setWeakTimer(callback: () => void, delayMs: number): () => void {
  // Deno's test sanitizer reports even an unref'd timer, which would fail a test that does not dispose its fake.
  if ('Deno' in globalThis) return () => {};
  const weak = new WeakRef(callback);
  const timer = unrefTimer(setTimeout(() => weak.deref()?.(), Math.min(delayMs, maxDelayMs)));
  return () => clearTimeout(timer);
}
