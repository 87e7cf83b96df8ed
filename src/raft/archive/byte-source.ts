import { abortedError, InvalidInputError, waitFor } from '../../core/index.ts';

/** Anything bytes come out of: a Web stream, a Node stream, a generator, a list of pieces, one piece. */
export type ByteSource =
  | ReadableStream<Uint8Array>
  | AsyncIterable<Uint8Array>
  | Iterable<Uint8Array>
  | Uint8Array;

/** Between two pauses that let timers and aborts through. Some tens of milliseconds of work. */
const bytesBetweenPauses = 8 << 20;

/**
 * The pieces of `source`, which is closed when the reading of them ends early. An error of the source itself
 * passes through untouched.
 */
export async function* piecesOf(
  source: ByteSource,
  options: { readonly signal?: AbortSignal | undefined; readonly where: string },
): AsyncGenerator<Uint8Array, void, undefined> {
  const { signal, where } = options;
  const pieces = iteratorOf(source);
  let ended = false;
  let sincePause = 0;
  try {
    for (;;) {
      if (signal?.aborted) throw abortedError(signal, where);
      const next = pieces.next();
      // Not instanceof: under Jest, the promises of Node's streams come from another realm.
      const result = 'then' in next ? await waitFor(next, { signal, where }) : next;
      if (result.done) {
        ended = true;
        return;
      }
      if (!(result.value instanceof Uint8Array)) {
        throw new InvalidInputError('source', 'contains a piece that is not a Uint8Array');
      }
      yield result.value;
      sincePause += result.value.length;
      if (sincePause >= bytesBetweenPauses) {
        sincePause = 0;
        await new Promise(resolve => setTimeout(resolve));
      }
    }
  } finally {
    if (!ended) closeQuietly(pieces);
  }
}

interface Pieces {
  next(): IteratorResult<Uint8Array, unknown> | Promise<IteratorResult<Uint8Array, unknown>>;
  return?(): unknown;
}

function iteratorOf(source: ByteSource): Pieces {
  if (source instanceof Uint8Array) return [source][Symbol.iterator]();
  if (typeof source === 'object' && source !== null) {
    if ('getReader' in source && typeof source.getReader === 'function') return readerOf(source);
    if (Symbol.asyncIterator in source) return source[Symbol.asyncIterator]();
    if (Symbol.iterator in source) return source[Symbol.iterator]() as Pieces;
  }
  throw new InvalidInputError('source', 'not a stream, an iterable or a Uint8Array of bytes');
}

function readerOf(stream: ReadableStream<Uint8Array>): Pieces {
  if (stream.locked) throw new InvalidInputError('source', 'the stream is being read by someone else');
  const reader = stream.getReader();
  return {
    next: () => reader.read() as Promise<IteratorResult<Uint8Array, unknown>>,
    return: () => reader.cancel(),
  };
}

/** Not waited for: a source that hangs in `next` would hang in `return` as well. */
function closeQuietly(pieces: Pieces): void {
  try {
    Promise.resolve(pieces.return?.()).catch(() => {});
  } catch {
    // what the source does on its way out changes nothing for the caller
  }
}
