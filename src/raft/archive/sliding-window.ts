/** The maximum length of a deflate match. */
export const longestMatch = 258;
const historyBytes = 32768;
const windowBytes = historyBytes + 131072;

/**
 * The output buffer of the decoder, from which matches are copied. It holds 32 KiB of history and some free
 * space. When it is full, the output is emitted and only the history is kept.
 */
export class SlidingWindow {
  readonly bytes: Uint8Array = new Uint8Array(windowBytes);
  /** Beyond this position, the longest match may not fit. */
  readonly lastMatchPosition: number = windowBytes - longestMatch;
  /** The position of the next byte. The history lies before it: all output so far, or at least 32 KiB. */
  position = 0;
  readonly #emit: (bytes: Uint8Array) => void;
  #emitted = 0;

  constructor(emit: (bytes: Uint8Array) => void) {
    this.#emit = emit;
  }

  /** Emits the bytes that have not been emitted yet. */
  flush(): void {
    const start = this.#emitted;
    this.#emitted = this.position;
    if (this.position > start) this.#emit(this.bytes.subarray(start, this.position));
  }

  /** Ensures that there is space for `length` more bytes. */
  makeRoom(length: number): void {
    if (this.position + length <= windowBytes) return;
    this.flush();
    this.bytes.copyWithin(0, this.position - historyBytes, this.position);
    this.position = this.#emitted = historyBytes;
  }

  /** Appends bytes to the output. Long runs are emitted directly, without a copy. */
  append(run: Uint8Array): void {
    if (run.length < historyBytes) {
      this.makeRoom(run.length);
      this.bytes.set(run, this.position);
      this.position += run.length;
      return;
    }
    this.flush();
    this.#emit(run);
    this.bytes.set(run.subarray(run.length - historyBytes));
    this.position = this.#emitted = historyBytes;
  }

  /**
   * Copies `length` bytes from `distance` bytes back. The source may overlap the destination. The caller must
   * ensure that there is space.
   */
  copy(distance: number, length: number): void {
    const { bytes } = this;
    let to = this.position;
    for (let from = to - distance, end = to + length; to < end;) bytes[to++] = bytes[from++] as number;
    this.position = to;
  }
}
