import { notify } from '../core/notify.ts';
import { onAbort } from '../core/on-abort.ts';
import { controllerLike } from '../core/priority.ts';
import { watchOf, withWatch } from '../core/request-watch.ts';
import { type OnSilence, SilenceWatch } from './silence-watch.ts';

type OnProgress<Progress> = ((progress: Progress) => void) | undefined;

/**
 * Runs a procedure, and repeats its last progress event with a `problem` while a node does not respond. `work` must use
 * the signal and the listener that it receives.
 *
 * @param initial - The event to repeat until the procedure has reported one. Listeners divide by its total, which
 *   therefore must not be 0.
 */
export function reportSilence<Progress extends object, Result>(
  options: { readonly signal?: AbortSignal | undefined; readonly onProgress?: OnProgress<Progress> },
  initial: NoInfer<Progress>,
  work: (signal: AbortSignal | undefined, onProgress: OnProgress<Progress>) => Promise<Result>,
): Promise<Result> {
  if (options.onProgress === undefined) return work(options.signal, undefined);
  const listener = (progress: Progress): void => options.onProgress?.(progress);
  let last = initial;
  const onProgress = (progress: Progress): void => {
    last = progress;
    notify(listener, progress);
  };
  return watchSilence(
    options.signal,
    problem => notify(listener, { ...last, problem }),
    signal => work(signal, onProgress),
  );
}

/**
 * Runs `work` with a signal that follows `signal`, and reports each node that keeps a request with it waiting. If one
 * procedure calls another, only the outer one reports.
 */
export async function watchSilence<Result>(
  signal: AbortSignal | undefined,
  report: OnSilence | undefined,
  work: (signal: AbortSignal | undefined) => Promise<Result>,
): Promise<Result> {
  if (report === undefined || signal?.aborted || watchOf(signal)) return await work(signal);
  const watch = new SilenceWatch(report);
  const controller = withWatch(controllerLike(signal), watch);
  const unsubscribe = signal && onAbort(signal, () => controller.abort(signal.reason));
  try {
    return await work(controller.signal);
  } finally {
    watch.stop();
    unsubscribe?.();
  }
}

/** Runs `work`, during which the node at `address` is not expected to respond. */
export async function expectSilence<Result>(
  signal: AbortSignal | undefined,
  address: string,
  work: () => Promise<Result>,
): Promise<Result> {
  const watch = watchOf<SilenceWatch>(signal);
  watch?.expectSilence(address, true);
  return await work().finally(() => watch?.expectSilence(address, false));
}

/** Runs `work`, during which it is normal for nodes not to respond for some seconds. */
export async function expectPause<Result>(
  signal: AbortSignal | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  const watch = watchOf<SilenceWatch>(signal) ?? { expectsPause: false };
  watch.expectsPause = true;
  try {
    return await work();
  } finally {
    watch.expectsPause = false;
  }
}

/** Returns the signal for requests that must outlast an abort, but whose silence is still reported. */
export function withoutAbort(signal: AbortSignal | undefined): AbortSignal | undefined {
  return watchOf(signal) && controllerLike(signal).signal;
}
