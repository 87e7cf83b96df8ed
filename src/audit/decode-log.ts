import { concatBytes } from '../core/bytes.ts';
import { gunzip, isGzip } from './gunzip.ts';
import { magicBytes, rejectUnsupportedFormat } from './unsupported-formats.ts';

type Chunks = AsyncIterable<Uint8Array>;

/** Returns the bytes of a log, decompressed if they are gzip. */
export function decodeLog(chunks: Chunks, where: string): Chunks {
  const unpacked = decodeByMagicBytes(chunks, (head, all) => (isGzip(head) ? gunzip(all, where) : all));
  return decodeByMagicBytes(unpacked, (head, all) => {
    rejectUnsupportedFormat(head, where);
    return all;
  });
}

/**
 * Reads the first bytes of a stream, and lets `choose` pick a decoder for the entire stream based on them.
 */
async function* decodeByMagicBytes(
  chunks: Chunks,
  choose: (head: Uint8Array, all: Chunks) => Chunks,
): Chunks {
  const rest = chunks[Symbol.asyncIterator]();
  let head: Uint8Array = new Uint8Array(0);
  async function* all(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  try {
    while (head.length < magicBytes) {
      const { done, value } = await rest.next();
      if (done) break;
      head = head.length === 0 && value.length >= magicBytes ? value : concatBytes([head, value]);
    }
    yield* choose(head, all());
  } finally {
    await rest.return?.();
  }
}
