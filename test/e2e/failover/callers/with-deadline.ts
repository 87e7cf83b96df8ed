import type { Clock } from '../../../../src/core/clock.ts';

/** Calls with a signal like that of `AbortSignal.timeout`, on this clock. */
export function withDeadline<Result>(
  clock: Clock,
  deadlineMs: number,
  call: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const controller = new AbortController();
  const cancel = clock.schedule(deadlineMs, () =>
    controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
  );
  return call(controller.signal).finally(cancel);
}
