import { failureFromTransport } from '../errors/failures.ts';
import { pulledStream } from '../pulled-stream.ts';

/** Returns the same stream with errors of this package. */
export function typedStream(
  stream: ReadableStream<Uint8Array>,
  where: Parameters<typeof failureFromTransport>[1],
): ReadableStream<Uint8Array> {
  const reader = stream.getReader();
  return pulledStream(
    () =>
      reader.read().catch((error: unknown) => {
        throw failureFromTransport(error, where);
      }),
    reason => reader.cancel(reason),
  );
}
