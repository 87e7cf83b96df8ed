import { type GzipReader, gzipReader } from './gzip-reader.ts';
import { DamagedArchiveError } from './problem.ts';
import { tarReader } from './tar-reader.ts';

/** Limits how much one step can decompress. */
const stepBytes = 64 << 10;

/**
 * Reads parts of state.bin from an archive, forwards only. It verifies no checksums, because the caller knows
 * the expected ones.
 */
export class StateCursor {
  readonly #chunks: AsyncGenerator<Uint8Array, void, undefined>;
  readonly #gzip: GzipReader;
  #input: Uint8Array = new Uint8Array();
  #unpacked: { readonly start: number; readonly bytes: Uint8Array }[] = [];
  #unpackedEnd = 0;
  #position = 0;

  constructor(chunks: AsyncGenerator<Uint8Array, void, undefined>) {
    this.#chunks = chunks;
    const tar = tarReader({
      archiveOffset: () => 0,
      open: ({ name }) => ({ data: name === 'state.bin' ? bytes => this.#take(bytes) : () => {}, end() {} }),
    });
    this.#gzip = gzipReader({ emit: tar.push, report() {}, crc32: () => 0 });
  }

  /** Bytes before this can no longer be read. */
  get position(): number {
    return this.#position;
  }

  /** Returns `undefined` if the archive ends or is damaged before `end`. */
  async read(start: number, end: number): Promise<Uint8Array | undefined> {
    this.#position = start;
    while (this.#unpackedEnd < end) if (!(await this.#step())) return undefined;
    const result = new Uint8Array(end - start);
    for (const part of this.#unpacked) {
      const from = Math.max(start, part.start);
      if (from < end) result.set(part.bytes.subarray(from - part.start, end - part.start), from - start);
    }
    this.#unpacked = this.#unpacked.filter(part => part.start + part.bytes.length > end);
    this.#position = end;
    return result;
  }

  async close(): Promise<void> {
    await this.#chunks.return();
  }

  #take(bytes: Uint8Array): void {
    const start = this.#unpackedEnd;
    this.#unpackedEnd += bytes.length;
    if (this.#unpackedEnd > this.#position) this.#unpacked.push({ start, bytes: new Uint8Array(bytes) });
  }

  async #step(): Promise<boolean> {
    if (this.#input.length === 0) {
      const { done, value } = await this.#chunks.next();
      if (done) return false;
      this.#input = new Uint8Array(value.buffer, value.byteOffset, value.length);
    }
    try {
      this.#gzip.push(this.#input.subarray(0, stepBytes));
    } catch (error) {
      if (error instanceof DamagedArchiveError) return false;
      throw error;
    }
    this.#input = this.#input.subarray(stepBytes);
    return true;
  }
}
