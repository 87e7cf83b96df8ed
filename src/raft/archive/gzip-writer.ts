import { crc32 } from './crc32.ts';

/**
 * Whether the data is deflated or stored uncompressed. Go ends stored data with an empty block: a stored
 * block or, since the Go version of OpenBao 2.7, a fixed Huffman block.
 */
export type GzipCompression =
  { readonly stored: false } | { readonly stored: true; readonly end: 'stored' | 'fixed' };

/** The header that Go writes: no file name, time, compression hint or operating system. */
const header = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff);
const maxStoredBytes = 65535;
const endBlock = { stored: Uint8Array.of(1, 0, 0, 0xff, 0xff), fixed: Uint8Array.of(3, 0) };

/** Encodes the chunks of `source` as one gzip stream. */
export async function* gzipChunks(
  source: AsyncGenerator<Uint8Array, void, undefined>,
  compression: GzipCompression,
): AsyncGenerator<Uint8Array, void, undefined> {
  let crc = 0;
  let length = 0;
  async function* counted(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of source) {
      crc = crc32(chunk, crc);
      length = (length + chunk.length) % 2 ** 32;
      yield chunk;
    }
  }
  yield header.slice();
  yield* compression.stored ? storedBlocks(counted(), compression.end) : deflated(counted());
  const trailer = new DataView(new ArrayBuffer(8));
  trailer.setUint32(0, crc, true);
  trailer.setUint32(4, length, true);
  yield new Uint8Array(trailer.buffer);
}

async function* storedBlocks(
  source: AsyncGenerator<Uint8Array, void, undefined>,
  end: 'stored' | 'fixed',
): AsyncGenerator<Uint8Array, void, undefined> {
  let block = new Uint8Array(5 + maxStoredBytes);
  let filled = 0;
  const finished = (): Uint8Array => {
    const storedBlock = block.subarray(0, 5 + filled);
    new DataView(storedBlock.buffer).setUint16(1, filled, true);
    new DataView(storedBlock.buffer).setUint16(3, ~filled & 0xffff, true);
    block = new Uint8Array(5 + maxStoredBytes);
    filled = 0;
    return storedBlock;
  };
  for await (const chunk of source) {
    for (let at = 0; at < chunk.length;) {
      const run = chunk.subarray(at, at + maxStoredBytes - filled);
      block.set(run, 5 + filled);
      filled += run.length;
      at += run.length;
      if (filled === maxStoredBytes) yield finished();
    }
  }
  if (filled > 0) yield finished();
  yield endBlock[end].slice();
}

/**
 * Writes a chunk to the compressor only after its previous output has been consumed. On Node, the queues of
 * `CompressionStream` hold thousands of chunks, which would be most of an archive.
 */
async function* deflated(
  source: AsyncGenerator<Uint8Array, void, undefined>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { readable, writable } = new CompressionStream('deflate-raw');
  const writer = writable.getWriter();
  const reader = readable.getReader();
  const ready: Uint8Array[] = [];
  const collected = (async () => {
    for (let next = await reader.read(); !next.done; next = await reader.read()) ready.push(next.value);
  })();
  collected.catch(() => {}); // It is awaited at the end, and must not count as unhandled before.
  writer.closed.catch(() => {});
  try {
    for await (const chunk of source) {
      await writer.write(chunk.slice());
      yield* ready.splice(0);
    }
    await Promise.all([writer.close(), collected]);
    yield* ready;
  } finally {
    reader.cancel().catch(() => {});
  }
}
