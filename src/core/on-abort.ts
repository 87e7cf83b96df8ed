import { VaultError } from './errors.ts';

/** The callbacks for one signal. They share a single event listener. */
class Listeners extends Set<() => void> {
  handleEvent(): void {
    for (const callback of this) callback();
  }
}

const listening = new WeakMap<AbortSignal, Listeners>();

/**
 * Calls `callback` when `signal` is aborted, and returns a function that unsubscribes it. All callbacks share
 * one listener, because a service passes the same signal to all its calls, and Node warns of a leak above ten
 * listeners.
 */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  let listeners = listening.get(signal);
  if (listeners === undefined) {
    listeners = new Listeners();
    listening.set(signal, listeners);
  }
  const all = listeners;
  if (all.size === 0) signal.addEventListener('abort', all);
  all.add(callback);
  return () => {
    if (all.delete(callback) && all.size === 0) signal.removeEventListener('abort', all);
  };
}

/** Returns the error for an operation that its caller aborted. Its `cause` is the signal's reason. */
export function abortedError(signal: AbortSignal, where: string): VaultError {
  return new VaultError('ABORTED', `${where}: aborted by the caller`, { cause: signal.reason });
}
