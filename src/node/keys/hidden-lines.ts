import type { ReadStream } from 'node:tty';
import { VaultError } from '../../core/errors.ts';

const [ctrlC, ctrlD, backspace, tab, newline, carriageReturn, ctrlU, escapeKey, del] = [
  3, 4, 8, 9, 10, 13, 21, 27, 127,
];
/** A share as text is much shorter; what is longer is a mistake. */
const longestLine = 4096;

/** Where lines come from: `process.stdin`, or any stream. */
export type LineInput = NodeJS.ReadableStream & Partial<Pick<ReadStream, 'isTTY' | 'isRaw' | 'setRawMode'>>;

interface HiddenLinesOptions {
  /** Who asks, for errors. */
  readonly where: string;
  /** Makes a tab part of the line, as at the prompt of age. By default a terminal ignores it. */
  readonly keepsTabs?: boolean;
}

/**
 * Reads lines that nobody must see. A terminal shows nothing of them, also of what is typed between two questions, until
 * `close`.
 */
export class HiddenLines {
  readonly #input: LineInput;
  readonly #options: HiddenLinesOptions;
  readonly #wasRaw: boolean;
  readonly #line = Buffer.alloc(longestLine);
  #length = 0;
  #afterReturn = false;
  #inEscape = false;
  #lines: string[] = [];
  #ended = false;
  #answer: { resolve(line: string | undefined): void; reject(error: unknown): void } | undefined;

  constructor(input: LineInput, options: HiddenLinesOptions) {
    this.#options = options;
    this.#input = input;
    this.#wasRaw = input.isRaw ?? false;
    // A stream that has ended or was destroyed does not say so again.
    this.#ended = input.readable === false;
    if (input.isTTY) input.setRawMode?.(true);
    input.on('data', this.#onData);
    input.on('end', this.#onEnd);
    input.on('close', this.#onEnd);
    input.on('error', this.#onEnd);
    input.resume();
  }

  /** The next line; `undefined` when there are no more. */
  next(): Promise<string | undefined> {
    if (this.#lines.length > 0 || this.#ended) return Promise.resolve(this.#lines.shift());
    return new Promise((resolve, reject) => {
      this.#answer = { resolve, reject };
    });
  }

  /** Drops what was typed and not yet asked for. */
  discard(): void {
    this.#line.fill(0);
    this.#length = 0;
    this.#lines = [];
  }

  /** Gives the terminal back as it was. A question that is open gets no answer. */
  close(): void {
    this.#input.off('data', this.#onData);
    this.#input.off('end', this.#onEnd);
    this.#input.off('close', this.#onEnd);
    this.#input.off('error', this.#onEnd);
    if (this.#input.isTTY) this.#input.setRawMode?.(this.#wasRaw);
    this.#input.pause();
    this.discard();
    this.#onEnd();
  }

  readonly #onEnd = (): void => {
    if (this.#length > 0) this.#endLine(); // the last line of a file may have no end
    this.#ended = true;
    this.#answer?.resolve(undefined);
    this.#answer = undefined;
  };

  readonly #onData = (chunk: Buffer | string): void => {
    const bytes = Buffer.from(chunk as string);
    for (const byte of bytes) this.#take(byte);
    bytes.fill(0);
    if (typeof chunk !== 'string') chunk.fill(0);
  };

  #take(byte: number): void {
    // A share is ASCII, so UTF-16 adds only zeros and its byte order mark. UTF-8 has none of these bytes.
    if (byte === 0 || byte >= 0xfe) return;
    const afterReturn = this.#afterReturn;
    this.#afterReturn = byte === carriageReturn;
    if (this.#inEscape) {
      // Arrows, and the marks around a paste: ESC [ ... and a letter or "~".
      if (byte >= 64 && byte !== 91) this.#inEscape = false;
    } else if (byte === newline && afterReturn) {
      // the second half of one line end
    } else if (byte === newline || byte === carriageReturn) this.#endLine();
    else if (byte === tab && this.#options.keepsTabs) this.#append(byte);
    else if (this.#input.isTTY && byte < 32) this.#control(byte);
    else if (this.#input.isTTY && byte === del) this.#control(backspace);
    else this.#append(byte);
  }

  #append(byte: number): void {
    if (this.#length < longestLine) this.#line[this.#length++] = byte;
  }

  /** Removes one character. In UTF-8, all its bytes but the first begin with the bits 10. */
  #erase(): void {
    this.#length = Math.max(
      this.#line.subarray(0, this.#length).findLastIndex(byte => byte >> 6 !== 0b10),
      0,
    );
    this.#line.fill(0, this.#length);
  }

  #control(byte: number): void {
    if (byte === escapeKey) this.#inEscape = true;
    if (byte === backspace) this.#erase();
    if (byte === ctrlU) this.#length = 0;
    if (byte === ctrlD && this.#length === 0) this.#onEnd();
    if (byte !== ctrlC) return;
    const answer = this.#answer;
    this.#answer = undefined;
    this.close();
    // Between two questions the program is at work, and ends as it would without this.
    if (answer === undefined) process.kill(process.pid, 'SIGINT');
    else answer.reject(new VaultError('ABORTED', `${this.#options.where}: aborted with Ctrl-C`));
  }

  #endLine(): void {
    const line = this.#line.toString('utf8', 0, this.#length);
    this.#line.fill(0, 0, this.#length);
    this.#length = 0;
    if (this.#answer === undefined) this.#lines.push(line);
    else this.#answer.resolve(line);
    this.#answer = undefined;
  }
}
