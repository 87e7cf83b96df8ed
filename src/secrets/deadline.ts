/**
 * Whether a signal has fired because its time ran out. `AbortSignal.timeout` gives that reason this name, and
 * `AbortSignal.any` passes the reason on.
 */
export function isPastDeadline(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true && signal.reason?.name === 'TimeoutError';
}
