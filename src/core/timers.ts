/**
 * Node's timers are objects, but those of a window are numbers, also where Node's modules are available, as in
 * Electron's renderer. This type hides Node's methods, so that only {@link unrefTimer} and {@link refTimer} call them.
 */
export type Timer = object | number;

export function startTimer(callback: () => void, delayMs: number): Timer {
  return setTimeout(callback, delayMs);
}

export function stopTimer(timer: Timer | undefined): void {
  if (timer !== undefined) clearTimeout(timer as number);
}

export function startInterval(callback: () => void, everyMs: number): Timer {
  return setInterval(callback, everyMs);
}

export function stopInterval(timer: Timer | undefined): void {
  if (timer !== undefined) clearInterval(timer as number);
}

/** Lets the process exit while the timer runs, if the runtime has a way to do that. Returns the timer. */
export function unrefTimer<Given extends Timer | undefined>(timer: Given): Given {
  (timer as { unref?(): void } | undefined)?.unref?.();
  return timer;
}

/** Undoes {@link unrefTimer}. */
export function refTimer(timer: Timer | undefined): void {
  (timer as { ref?(): void } | undefined)?.ref?.();
}
