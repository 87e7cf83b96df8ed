import { checkTimeLimit } from '../../core/check-number.ts';
import type { Clock } from '../../core/clock.ts';
import { notify } from '../../core/notify.ts';
import type { PollOptions } from '../../core/poll.ts';
import { checkOptions } from '../../http/request/check-options.ts';

/** How to wait for work that the server does in the background. It continues if you stop waiting. */
export interface BackgroundWorkOptions {
  readonly signal?: AbortSignal | undefined;
  /** The longest wait in milliseconds. Default 600 000. */
  readonly timeoutMs?: number | undefined;
  /** Is called each time the work is found unfinished. Servers do not say how far it is: `done` is 0 of 1. */
  readonly onProgress?:
    | ((progress: { readonly elapsedMs: number; readonly done?: number; readonly total?: number }) => void)
    | undefined;
}

/** Checks the options, so call it before the work starts. */
export function pollOptions(
  clock: Clock,
  where: string,
  options: BackgroundWorkOptions,
): Omit<PollOptions<unknown>, 'missing'> {
  checkOptions(options, { rejects: ['planOnly', 'cas'] });
  const { signal, timeoutMs = 600_000, onProgress } = options;
  const startMs = clock.monotonicMs();
  return {
    clock,
    where,
    signal,
    timeoutMs: checkTimeLimit('timeoutMs', timeoutMs),
    intervalMs: 250,
    onLook: () => notify(onProgress, { elapsedMs: clock.monotonicMs() - startMs, done: 0, total: 1 }),
  };
}
