import type { ReadStream } from 'node:tty';
import { VaultError } from '../../core/errors.ts';

const [ctrlC, ctrlD, backspace, tab, newline, carriageReturn, ctrlU, escapeKey, del] = [
  3, 4, 8, 9, 10, 13, 21, 27, 127,
];
/** A key share is much shorter than this, so a longer line is a mistake. */
const maxLineBytes = 4096;

/** The stream that input is read from: `process.stdin`, or any other readable stream. */
export type LineInput = NodeJS.ReadableStream & Partial<Pick<ReadStream, 'isTTY' | 'isRaw' | 'setRawMode'>>;

interface HiddenInputOptions {
  /** The name of the calling function, for error messages. */
  readonly where: string;
  /**
   * Keeps tabs as part of the line, as the prompt of age does. By default, tabs from a terminal are ignored.
   */
  readonly keepsTabs?: boolean;
}

/** Reads secret lines of input. On a terminal, echo stays off until `close`, even between two prompts. */
export class HiddenInput {
  readonly #input: LineInput;
  readonly #options: HiddenInputOptions;
  readonly #wasRaw: boolean;
  readonly #line = Buffer.alloc(maxLineBytes);
  #length = 0;
  #afterReturn = false;
  #inEscape = false;
  #lines: string[] = [];
  #ended = false;
  #pendingRead: { resolve(line: string | undefined): void; reject(error: unknown): void } | undefined;

  constructor(input: LineInput, options: HiddenInputOptions) {
    this.#options = options;
    this.#input = input;
    this.#wasRaw = input.isRaw ?? false;
    // A stream that has already ended or was destroyed does not emit those events again.
    this.#ended = input.readable === false;
    if (input.isTTY) input.setRawMode?.(true);
    input.on('data', this.#onData);
    input.on('end', this.#onEnd);
    input.on('close', this.#onEnd);
    input.on('error', this.#onEnd);
    input.resume();
  }

  /** Returns the next line, or `undefined` at the end of the input. */
  next(): Promise<string | undefined> {
    if (this.#lines.length > 0 || this.#ended) return Promise.resolve(this.#lines.shift());
    return new Promise((resolve, reject) => {
      this.#pendingRead = { resolve, reject };
    });
  }

  /** Discards input that was typed ahead and has not been read. */
  discard(): void {
    this.#line.fill(0);
    this.#length = 0;
    this.#lines = [];
  }

  /** Restores the mode of the terminal. A pending `next()` resolves with `undefined`. */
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
    // The last line of a file may lack a newline.
    if (this.#length > 0) this.#endLine();
    this.#ended = true;
    this.#pendingRead?.resolve(undefined);
    this.#pendingRead = undefined;
  };

  readonly #onData = (chunk: Buffer | string): void => {
    const bytes = Buffer.from(chunk as string);
    for (const byte of bytes) this.#take(byte);
    bytes.fill(0);
    if (typeof chunk !== 'string') chunk.fill(0);
  };

  #take(byte: number): void {
    const afterReturn = this.#afterReturn;
    this.#afterReturn = byte === carriageReturn;
    if (this.#inEscape) {
      // Arrow keys and bracketed paste send escape sequences, which start with ESC [ and end with a letter or
      // "~".
      if (byte >= 64 && byte !== 91) this.#inEscape = false;
    } else if (byte === newline && afterReturn) {
      // This is the LF of a CRLF, and the CR has already ended the line.
    } else if (byte === newline || byte === carriageReturn) this.#endLine();
    else if (byte === tab && this.#options.keepsTabs) this.#append(byte);
    else if (this.#input.isTTY && byte < 32) this.#control(byte);
    else if (this.#input.isTTY && byte === del) this.#control(backspace);
    else this.#append(byte);
  }

  #append(byte: number): void {
    if (this.#length < maxLineBytes) this.#line[this.#length++] = byte;
  }

  /**
   * Removes the last character. In UTF-8, every byte of a character except the first begins with the bits 10.
   */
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
    const pendingRead = this.#pendingRead;
    this.#pendingRead = undefined;
    this.close();
    // Raw mode suppresses SIGINT. If no prompt is pending, the signal is raised here, so that Ctrl-C works as
    // usual.
    if (pendingRead === undefined) process.kill(process.pid, 'SIGINT');
    else pendingRead.reject(new VaultError('ABORTED', `${this.#options.where}: aborted with Ctrl-C`));
  }

  #endLine(): void {
    const line = this.#line.toString('utf8', 0, this.#length);
    this.#line.fill(0, 0, this.#length);
    this.#length = 0;
    if (this.#pendingRead === undefined) this.#lines.push(line);
    else this.#pendingRead.resolve(line);
    this.#pendingRead = undefined;
  }
}
