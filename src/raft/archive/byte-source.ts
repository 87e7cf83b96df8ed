import { InvalidInputError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { startTimer } from '../../core/timers.ts';
import { waitFor } from '../../core/wait.ts';

/** A source of bytes: a Web stream, a Node stream, a generator, an array of chunks, or a single chunk. */
export type ByteSource =
  ReadableStream<Uint8Array> | AsyncIterable<Uint8Array> | Iterable<Uint8Array> | Uint8Array;

/**
 * After this many bytes, which take some tens of milliseconds, reading yields to the event loop, so that
 * timers and aborts can run.
 */
const bytesBetweenPauses = 8 << 20;

/**
 * Yields the chunks of `source`, and closes it if the iteration ends early. Errors of the source are rethrown
 * unchanged.
 */
export async function* chunksOf(
  source: ByteSource,
  options: { readonly signal?: AbortSignal | undefined; readonly where: string },
): AsyncGenerator<Uint8Array, void, undefined> {
  const { signal, where } = options;
  const chunks = iteratorOf(source);
  let ended = false;
  let sincePause = 0;
  try {
    for (;;) {
      if (signal?.aborted) throw abortedError(signal, where);
      const next = chunks.next();
      // `instanceof` would not work here, because under Jest the promises of Node's streams come from another
      // realm.
      const result = 'then' in next ? await waitFor(next, { signal, where }) : next;
      if (result.done) {
        ended = true;
        return;
      }
      if (!(result.value instanceof Uint8Array)) {
        throw new InvalidInputError('source', 'contains a chunk that is not a Uint8Array');
      }
      yield result.value;
      sincePause += result.value.length;
      if (sincePause >= bytesBetweenPauses) {
        sincePause = 0;
        await new Promise<void>(resolve => startTimer(resolve, 0));
      }
    }
  } finally {
    if (!ended) closeQuietly(chunks);
  }
}

interface ChunkIterator {
  next(): IteratorResult<Uint8Array, unknown> | Promise<IteratorResult<Uint8Array, unknown>>;
  return?(): unknown;
}

function iteratorOf(source: ByteSource): ChunkIterator {
  if (source instanceof Uint8Array) return [source][Symbol.iterator]();
  if (typeof source === 'object' && source !== null) {
    if ('getReader' in source && typeof source.getReader === 'function') return readerOf(source);
    if (Symbol.asyncIterator in source) return source[Symbol.asyncIterator]();
    if (Symbol.iterator in source) return source[Symbol.iterator]() as ChunkIterator;
  }
  throw new InvalidInputError(
    'source',
    'not a stream, an iterable or a Uint8Array of bytes; for a file, pass createReadStream(path)',
  );
}

function readerOf(stream: ReadableStream<Uint8Array>): ChunkIterator {
  if (stream.locked) throw new InvalidInputError('source', 'the stream is being read by someone else');
  const reader = stream.getReader();
  return {
    next: () => reader.read() as Promise<IteratorResult<Uint8Array, unknown>>,
    return: () => reader.cancel(),
  };
}

/**
 * Closes the source without waiting, because a source that hangs in `next` would hang in `return` as well.
 */
function closeQuietly(chunks: ChunkIterator): void {
  try {
    Promise.resolve(chunks.return?.()).catch(() => {});
  } catch {
    // An error while the source is closing does not affect the caller's result.
  }
}
