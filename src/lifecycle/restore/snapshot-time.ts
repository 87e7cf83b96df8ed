import { concatBytes } from '../../core/bytes.ts';
import { gzipReader } from '../../raft/archive/gzip-reader.ts';

/** Enough for the longest gzip header that is accepted, and for the first tar header after it. */
const headBytes = 8192;

/**
 * Determines when a snapshot was taken, which only its tar headers record, without opening the source again.
 */
export class SnapshotTime {
  #head: Uint8Array = new Uint8Array(0);

  /** Passes an archive on unchanged, and keeps its beginning. */
  async *observe(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of chunks) {
      if (this.#head.length < headBytes)
        this.#head = concatBytes([this.#head, chunk.subarray(0, headBytes - this.#head.length)]);
      yield chunk;
    }
  }

  /**
   * Returns the time by the server's clock, with a precision of one second. Call it only after the archive
   * was verified.
   */
  takenAtMs(): number | undefined {
    const unpacked: Uint8Array[] = [];
    gzipReader({ emit: bytes => void unpacked.push(bytes.slice()), report: () => {} }).push(this.#head);
    const mtime = new TextDecoder().decode(concatBytes(unpacked).subarray(136, 148));
    return Number.parseInt(mtime, 8) * 1000 || undefined;
  }
}
