import type { Clock } from '../../../../src/core/clock.ts';
import { type Transport, TransportTimeout } from '../../../../src/http/transport.ts';

/** Applies `timeoutMs` on this clock, where the fake's transport would use real time. An abort rejects at once. */
export function withTimeouts(clock: Clock, transport: Transport): Transport {
  return ({ signal, timeoutMs, ...request }) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const controller = new AbortController();
      const end = (reason: unknown): void => {
        reject(reason);
        controller.abort(reason);
      };
      const onAbort = (): void => end(signal?.reason);
      signal?.addEventListener('abort', onAbort);
      const cancel =
        timeoutMs === undefined
          ? undefined
          : clock.schedule(timeoutMs, () => end(new TransportTimeout(timeoutMs)));
      transport({ ...request, signal: controller.signal })
        .finally(() => {
          cancel?.();
          signal?.removeEventListener('abort', onAbort);
        })
        .then(resolve, reject);
    });
}
