import type { RequestTimer } from './request-timer.ts';

type Next = () => Promise<{ readonly done?: boolean | undefined; readonly value?: Uint8Array | undefined }>;

/** Returns a stream that calls `next` only when its reader wants more. An error from `next` ends it. */
export function pulledStream(next: Next, cancel: (reason: unknown) => void): ReadableStream<Uint8Array> {
  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        const { done, value } = await next();
        if (done) controller.close();
        else controller.enqueue(value as Uint8Array);
      },
      cancel,
    },
    { highWaterMark: 0 },
  );
}

/** Returns a response body as a stream. Timeouts count only while the reader waits for the server. */
export function streamWithTimeout(
  timer: RequestTimer,
  next: Next,
  cancel: (reason: unknown) => void,
): ReadableStream<Uint8Array> {
  timer.clearDeadline();
  timer.pause();
  return pulledStream(
    async () => {
      timer.refresh();
      try {
        const chunk = await next();
        if (chunk.done) timer.stop();
        else timer.pause();
        return chunk;
      } catch (error) {
        timer.stop();
        throw timer.reason ?? error;
      }
    },
    reason => {
      timer.stop();
      return cancel(reason);
    },
  );
}
