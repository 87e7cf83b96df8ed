/** Bytes that were received and not used yet. Many small pieces cost no more than a large one. */
export class ByteQueue {
  #buffer: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;
  /** The buffer belongs to the queue, which may write to it. */
  #owned = false;

  get length(): number {
    return this.#end - this.#start;
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    if (this.length === 0) {
      this.#buffer = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
      this.#start = 0;
      this.#end = chunk.length;
      this.#owned = false;
      return;
    }
    if (!this.#owned || this.#end + chunk.length > this.#buffer.length) this.#grow(chunk.length);
    this.#buffer.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  #grow(more: number): void {
    const grown = Buffer.allocUnsafe(Math.max(1024, (this.length + more) * 2));
    this.#buffer.copy(grown, 0, this.#start, this.#end);
    this.#end -= this.#start;
    this.#start = 0;
    this.#buffer = grown;
    this.#owned = true;
  }

  byteAt(index: number): number | undefined {
    return index < this.length ? this.#buffer[this.#start + index] : undefined;
  }

  /** The index of a byte at or after `from`, or -1. */
  indexOf(byte: number, from: number): number {
    if (from >= this.length) return -1;
    const at = this.#buffer.indexOf(byte, this.#start + from);
    return at === -1 || at >= this.#end ? -1 : at - this.#start;
  }

  /** Removes and returns the first bytes. They are a view: copy them to keep them. */
  take(length: number): Buffer {
    const taken = this.#buffer.subarray(this.#start, this.#start + Math.min(length, this.length));
    this.#start += taken.length;
    // Views of the buffer were returned to callers, so it must not be overwritten.
    if (this.#start === this.#end) this.#owned = false;
    return taken;
  }

  clear(): void {
    this.#buffer = Buffer.alloc(0);
    this.#start = 0;
    this.#end = 0;
    this.#owned = false;
  }
}
