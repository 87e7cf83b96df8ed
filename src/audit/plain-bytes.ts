import { concatBytes } from '../core/bytes.ts';
import { encodingOf } from '../core/text-encoding.ts';
import { gunzip, isGzip } from './gunzip.ts';
import { magicBytes, rejectOtherFormat } from './other-formats.ts';

type Pieces = AsyncIterable<Uint8Array>;

/** Returns the bytes of a log as UTF-8. It decompresses gzip and converts UTF-16 as needed. */
export function plainBytes(pieces: Pieces, where: string): Pieces {
  const unpacked = byHead(pieces, (head, all) => (isGzip(head) ? gunzip(all, where) : all));
  return byHead(unpacked, (head, all) => {
    rejectOtherFormat(head, where);
    return encodingOf(head) === 'utf-8' ? all : toUtf8(all, encodingOf(head));
  });
}

/**
 * Reads the first bytes of a stream, and lets `choose` pick a decoder for the entire stream based on them.
 */
async function* byHead(pieces: Pieces, choose: (head: Uint8Array, all: Pieces) => Pieces): Pieces {
  const rest = pieces[Symbol.asyncIterator]();
  let head: Uint8Array = new Uint8Array(0);
  async function* all(): Pieces {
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

async function* toUtf8(pieces: Pieces, encoding: string): Pieces {
  const [decoder, encoder] = [new TextDecoder(encoding), new TextEncoder()];
  for await (const piece of pieces) yield encoder.encode(decoder.decode(piece, { stream: true }));
}
