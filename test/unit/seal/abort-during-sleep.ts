import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import type { Clock } from '../../../src/core/clock.ts';
import { failure } from '../../support/failure.ts';

/**
 * Aborts a call during the first of its sleeps that `isWanted` accepts. Returns the code of the call's error, or
 * `slept on` if that sleep ran to its end.
 *
 * @param clock - A clock whose timers fire in the next turn of the event loop, such as `movingClock`.
 */
export async function abortDuringSleep(
  clock: Clock,
  isWanted: (delayMs: number) => boolean,
  call: (signal: AbortSignal) => Promise<unknown>,
): Promise<string> {
  const controller = new AbortController();
  const schedule = clock.schedule.bind(clock);
  let hasSleptOn = false;
  using _ = vi.spyOn(clock, 'schedule').mockImplementation((delayMs, callback) => {
    if (controller.signal.aborted || !isWanted(delayMs)) return schedule(delayMs, callback);
    queueMicrotask(() => controller.abort());
    return schedule(delayMs, () => {
      hasSleptOn = true;
      callback();
    });
  });
  const { code } = await failure(call(controller.signal));
  // A sleep that ignores the abort may outlive the call, and would keep the process alive.
  await setImmediate();
  return hasSleptOn ? 'slept on' : code;
}
