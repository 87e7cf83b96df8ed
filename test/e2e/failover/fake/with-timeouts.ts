import type { Clock } from '../../../../src/core/clock.ts';
import { priorityOf } from '../../../../src/core/priority.ts';
import {
  stallMs,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  TransportTimeout,
} from '../../../../src/http/transport.ts';

/** A transport that calls `onSent` when it writes the first byte. */
export type Send = (
  request: TransportRequest & { readonly signal: AbortSignal },
  onSent: () => void,
) => Promise<TransportResponse>;

/** Does on this clock what the client's transports do in real time: it applies `timeoutMs`, and reports stalls. */
export function withTimeouts(clock: Clock, send: Send): Transport {
  return ({ signal, timeoutMs, onStall, firstStallMs = stallMs, onUnsentAbort, ...request }) =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const controller = new AbortController();
      let isUnsent = true;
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
      const onAbort = (): void => {
        if (isUnsent) onUnsentAbort?.();
        end(signal?.reason);
      };
      const stalled = (): void => {
        cancelStall = clock.schedule(stallMs, stalled);
        onStall?.(end, () => isUnsent);
      };
      signal?.addEventListener('abort', onAbort);
      let cancelStall = onStall && clock.schedule(firstStallMs, stalled);
      const cancelTimeout =
        timeoutMs === undefined
          ? undefined
          : clock.schedule(timeoutMs, () => end(new TransportTimeout(timeoutMs, isUnsent)));
      // A priority can belong to the signal, which is replaced here.
      const skipsQueue = request.skipsQueue || priorityOf(signal) !== undefined;
      send({ ...request, skipsQueue, signal: controller.signal }, () => {
        isUnsent = false;
      })
        .finally(stop)
        .then(resolve, reject);
    });
}
