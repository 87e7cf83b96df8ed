import type { Exchange } from '../errors/describe-request.ts';
import { failureFromTransport } from '../errors/failures.ts';
import { pulledStream } from '../pulled-stream.ts';

/** Wraps a stream, so that it fails with the errors of this package. */
export function typedStream(
  stream: ReadableStream<Uint8Array>,
  exchange: Exchange,
  signal: AbortSignal | undefined,
): ReadableStream<Uint8Array> {
  const reader = stream.getReader();
  return pulledStream(
    () =>
      reader.read().catch((error: unknown) => {
        throw failureFromTransport(error, exchange, signal);
      }),
    reason => reader.cancel(reason),
  );
}
