import { concatBytes } from '../core/bytes.ts';
import { decodeUtf8 } from '../core/decode-text.ts';

const newline = 0x0a;

/** Splits UTF-8 into lines. A line above the size limit is never buffered, and is yielded as `undefined`. */
export class LineSplitter {
  /** False if the latest line had invalid bytes, which were replaced with U+FFFD. */
  isUtf8: boolean = true;
  readonly #maxBytes: number;
  #buffered: Uint8Array[] = [];
  #bufferedBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get isInsideLine(): boolean {
    return this.#bufferedBytes > 0;
  }

  /** Yields the lines that these bytes complete. */
  *push(bytes: Uint8Array): Generator<string | undefined> {
    // A line that fits in one block cannot exceed the limit, so all such lines are decoded in one call.
    const blockBytes = Math.min(this.#maxBytes, 1 << 16);
    for (let at = 0; at < bytes.length; at += blockBytes) {
      const block = bytes.subarray(at, at + blockBytes);
      const last = block.lastIndexOf(newline);
      let start = 0;
      if (last >= 0 && this.isInsideLine) {
        start = block.indexOf(newline) + 1;
        this.#buffer(block.subarray(0, start - 1));
        yield this.takeRest();
      }
      const text = last >= start ? decodeUtf8(block.subarray(start, last)) : undefined;
      this.isUtf8 = true;
      if (text !== undefined) yield* text.split('\n');
      else
        for (let end: number; start <= last; start = end + 1) {
          end = block.indexOf(newline, start);
          yield this.#decode(block.subarray(start, end));
        }
      this.#buffer(block.subarray(last + 1));
    }
  }

  /** Returns the incomplete last line, and clears it. */
  takeRest(): string | undefined {
    const line = this.#bufferedBytes > this.#maxBytes ? undefined : this.#decode(concatBytes(this.#buffered));
    this.#buffered = [];
    this.#bufferedBytes = 0;
    return line;
  }

  /** One invalid line must not end the log, because syslog and container runtimes cut lines inside a character. */
  #decode(line: Uint8Array): string {
    const text = decodeUtf8(line);
    this.isUtf8 = text !== undefined;
    return text ?? new TextDecoder().decode(line);
  }

  /** Copies the bytes, because the source may reuse its buffer. */
  #buffer(bytes: Uint8Array): void {
    this.#bufferedBytes += bytes.length;
    if (this.#bufferedBytes > this.#maxBytes) this.#buffered = [];
    else if (bytes.length > 0) this.#buffered.push(new Uint8Array(bytes));
  }
}
