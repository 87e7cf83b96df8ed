import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

/** Reads an entire file, or returns `undefined` if it is larger than `maxBytes`. */
export function readWithinLimit(path: string, maxBytes: number): Buffer | undefined {
  const file = openSync(path, 'r');
  try {
    if (fstatSync(file).size > maxBytes) return undefined;
    // A pipe reports no size, so the bytes are counted too.
    const buffer = Buffer.alloc(64 * 1024);
    const chunks: Buffer[] = [];
    for (let total = 0; total <= maxBytes;) {
      const length = readSync(file, buffer);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(buffer.subarray(0, length)));
      total += length;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
