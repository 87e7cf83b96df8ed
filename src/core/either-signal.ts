import { onAbort } from './on-abort.ts';
import { watchOf, withWatch } from './request-watch.ts';

/**
 * Returns a signal that is aborted as soon as one of the two is, and a function that removes the listeners.
 */
export function eitherSignal(
  one: AbortSignal,
  other: AbortSignal | undefined,
): { readonly signal: AbortSignal; readonly unsubscribe: () => void } {
  if (other === undefined) return { signal: one, unsubscribe() {} };
  const combined = withWatch(new AbortController(), watchOf(one) ?? watchOf(other));
  const unsubscribers = [one, other].map(signal => {
    const abort = (): void => combined.abort(signal.reason);
    if (signal.aborted) abort();
    return onAbort(signal, abort);
  });
  return { signal: combined.signal, unsubscribe: () => unsubscribers.forEach(stop => void stop()) };
}
