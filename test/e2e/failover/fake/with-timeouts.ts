import type { Clock } from '../../../../src/core/clock.ts';
import { type Transport, type TransportRequest, TransportTimeout } from '../../../../src/http/transport.ts';

const stallMs = 500;

type WatchedRequest = TransportRequest & {
  readonly onStall?: ((abandon: (reason: Error) => void) => void) | undefined;
};

/** Does on this clock what the client's transports do in real time: it applies `timeoutMs`, and reports stalls. */
export function withTimeouts(clock: Clock, transport: Transport): Transport {
  return ({ signal, timeoutMs, onStall, ...request }: WatchedRequest) =>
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
