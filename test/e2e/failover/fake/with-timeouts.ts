import type { Clock } from '../../../../src/core/clock.ts';
import { stallMs, type Transport, TransportTimeout } from '../../../../src/http/transport.ts';

/** Does on this clock what the client's transports do in real time: it applies `timeoutMs`, and reports stalls. */
export function withTimeouts(clock: Clock, transport: Transport): Transport {
  return ({ signal, timeoutMs, onStall, ...request }) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const controller = new AbortController();
      const stop = (): void => {
        cancelTimeout?.();
        cancelStall?.();
        signal?.removeEventListener('abort', onAbort);
      };
      const end = (reason: unknown): void => {
        stop();
        reject(reason);
        controller.abort(reason);
      };
      const onAbort = (): void => end(signal?.reason);
      const stalled = (): void => {
        cancelStall = clock.schedule(stallMs, stalled);
        onStall?.(end);
      };
      signal?.addEventListener('abort', onAbort);
      let cancelStall = onStall && clock.schedule(stallMs, stalled);
      const cancelTimeout =
        timeoutMs === undefined
          ? undefined
          : clock.schedule(timeoutMs, () => end(new TransportTimeout(timeoutMs)));
      transport({ ...request, signal: controller.signal })
        .finally(stop)
        .then(resolve, reject);
    });
}
