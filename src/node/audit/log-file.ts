import { type FileHandle, open } from 'node:fs/promises';
import { timeMsOf } from '../../audit/entry-predicates.ts';
import { gunzip, isGzip } from '../../audit/gunzip.ts';
import { LogParser, type SkippedLine } from '../../audit/log-parser.ts';
import { rejectUnsupportedFormat } from '../../audit/unsupported-formats.ts';
import { isVaultError } from '../../core/errors.ts';
import { ignoreMissing } from '../files/disk-file.ts';

/**
 * Identifies a log file by its first entry, because its name and inode can change when it is rotated, copied
 * or compressed.
 */
export interface FileIdentity {
  readonly firstEntry: string;
  readonly firstEntryMs: number;
}

const chunkBytes = 1 << 16;

/** One open file of a log, which may still grow. */
export class LogFile implements AsyncDisposable {
  /** Set when a read has found that the file was emptied, as `copytruncate` does. */
  wasTruncated = false;
  readonly #handle: FileHandle;
  readonly #path: string;
  #head: Buffer = Buffer.alloc(0);
  #isDecompressed = false;

  private constructor(handle: FileHandle, path: string) {
    this.#handle = handle;
    this.#path = path;
  }

  /** Returns `undefined` if the file does not exist. */
  static async open(path: string): Promise<LogFile | undefined> {
    const handle = await open(path, 'r').catch(ignoreMissing);
    return handle && new LogFile(handle, path);
  }

  /** Reads up to the first entry, which identifies the file. Call it before `bytesFrom`. */
  async identify(maxLineBytes: number): Promise<{
    readonly identity?: FileIdentity;
    readonly lines: number;
    readonly skipped?: SkippedLine | undefined;
  }> {
    this.#head = await this.#read(0, chunkBytes);
    let skipped: SkippedLine | undefined;
    const parser = new LogParser(maxLineBytes, line => {
      skipped ??= line;
    });
    try {
      for await (const bytes of this.bytesFrom(0)) {
        const [entry] = parser.push(bytes);
        if (entry === undefined) continue;
        const firstEntry = `${entry.time} ${entry.type} ${entry.request.id}`;
        return { identity: { firstEntry, firstEntryMs: timeMsOf(entry) }, lines: parser.line };
      }
    } catch (error) {
      // A compressed file looks truncated while gzip is still writing it.
      if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    }
    return { lines: parser.line, skipped };
  }

  /** Throws for a format such as zstd. Call it after `identify`. */
  checkFormat(): void {
    rejectUnsupportedFormat(this.#head, this.#path);
  }

  /** Yields the current content of the file, starting at an offset in the decompressed bytes. */
  async *bytesFrom(offset: number): AsyncGenerator<Uint8Array> {
    if (!isGzip(this.#head)) return yield* this.#rawBytesFrom(offset);
    if (this.#isDecompressed) return;
    let toSkip = offset;
    for await (const bytes of gunzip(this.#rawBytesFrom(0), this.#path)) {
      if (toSkip < bytes.length) yield bytes.subarray(Math.max(toSkip, 0));
      toSkip -= bytes.length;
    }
    this.#isDecompressed = true;
  }

  /**
   * Returns whether the file has lost or changed bytes, so that this offset is no longer the start of a line.
   */
  async isOffsetStale(offset: number): Promise<boolean> {
    if (offset === 0 || isGzip(this.#head)) return false;
    const [before] = await this.#read(offset - 1, 1);
    return before !== 0x0a && this.#head.equals(await this.#read(0, this.#head.length));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#handle.close();
  }

  async *#rawBytesFrom(offset: number): AsyncGenerator<Uint8Array> {
    for (let at = offset; ;) {
      const bytes = await this.#read(at, chunkBytes);
      // Truncation is detected by the first bytes and not by the size, because an emptied file may have grown
      // past the offset again.
      this.wasTruncated ||= !this.#head.equals(await this.#read(0, this.#head.length));
      if (this.wasTruncated || bytes.length === 0) return;
      at += bytes.length;
      yield bytes;
    }
  }

  async #read(offset: number, length: number): Promise<Buffer> {
    const { buffer, bytesRead } = await this.#handle.read(Buffer.allocUnsafe(length), 0, length, offset);
    return buffer.subarray(0, bytesRead);
  }
}
