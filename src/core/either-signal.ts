import { onAbort } from './on-abort.ts';

/**
 * Returns a signal that is aborted as soon as one of the two is, and a function that removes the listeners.
 */
export function eitherSignal(
  one: AbortSignal,
  other: AbortSignal | undefined,
): { readonly signal: AbortSignal; readonly forget: () => void } {
  if (other === undefined) return { signal: one, forget() {} };
  const both = new AbortController();
  const stops = [one, other].map(signal => {
    const abort = (): void => both.abort(signal.reason);
    if (signal.aborted) abort();
    return onAbort(signal, abort);
  });
  return { signal: both.signal, forget: () => stops.forEach(stop => void stop()) };
}
