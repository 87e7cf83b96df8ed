import type { Clock } from './clock.ts';
import { type WaitOptions, waitAtMost } from './wait.ts';

/** Not every runtime has `waitAsync`. */
interface AsyncAtomics {
  waitAsync?(
    cell: Int32Array,
    index: number,
    value: number,
    timeoutMs: number,
  ): { async: false } | { async: true; value: Promise<unknown> };
}

/**
 * Waits until `delayMs` has passed on `clock` or in real time, so it also ends under fake timers. Use it to wait
 * for another process.
 */
export async function sleepInRealTime(
  clock: Clock,
  delayMs: number,
  options: WaitOptions = {},
): Promise<void> {
  // Jest with jsdom also fakes `AbortSignal.timeout`, and most browser pages have no shared memory to wait on.
  const cell = typeof SharedArrayBuffer === 'function' ? new Int32Array(new SharedArrayBuffer(4)) : undefined;
  const wait = cell && (Atomics as AsyncAtomics).waitAsync?.(cell, 0, 0, delayMs);
  const elapsed = new Promise(resolve => {
    AbortSignal.timeout?.(delayMs).addEventListener('abort', resolve);
    if (wait?.async) wait.value.then(resolve);
  });
  await waitAtMost(delayMs, elapsed, { ...options, clock }).finally(
    () => cell && wait && Atomics.notify(cell, 0),
  );
}
