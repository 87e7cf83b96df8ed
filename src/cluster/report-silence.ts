import { notify } from '../core/notify.ts';
import { onAbort } from '../core/on-abort.ts';
import { controllerLike } from '../core/priority.ts';
import { watchOf, withWatch } from '../core/request-watch.ts';
import { type OnSilence, SilenceWatch } from './silence-watch.ts';

interface Observed<Progress> {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

type ProgressOf<Options extends Observed<never>> = Parameters<NonNullable<Options['onProgress']>>[0];

/**
 * Runs a procedure, and repeats its last progress event with a `problem` while a node does not respond. `work` must use
 * the options that it receives.
 *
 * @param initial - The event to repeat until the procedure has reported one.
 */
export function reportSilence<Options extends Observed<never>, Result>(
  options: Options,
  initial: ProgressOf<Options>,
  work: (options: Options) => Promise<Result>,
): Promise<Result> {
  const listener = options.onProgress as Observed<object>['onProgress'];
  if (listener === undefined) return work(options);
  let last: object = initial;
  const onProgress = (progress: object): void => {
    last = progress;
    notify(listener, progress);
  };
  return watchSilence(
    options.signal,
    problem => notify(listener, { ...last, problem }),
    signal => work(overriding(options, { signal, onProgress })),
  );
}

/** Replaces some options. A spread would drop the getters and methods of a class, such as its `planOnly`. */
export function overriding<Options extends object>(options: Options, changes: object): Options {
  return new Proxy(
    { ...options, ...changes },
    { get: (own, key) => Reflect.get(key in own ? own : options, key) },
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
  watch?.excuse(address, true);
  return await work().finally(() => watch?.excuse(address, false));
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
