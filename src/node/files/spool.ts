import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { waitFor } from '../../core/wait.ts';
import { BatchedFile, diskError, readBytes } from './disk-file.ts';
import { redactPath, withoutPath } from './redact-path.ts';

export interface SpoolOptions {
  /**
   * The folder for the temporary file. It needs enough space for the entire stream. Default: the system's
   * temporary folder.
   */
  readonly folder?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

const spoolOptions: OptionTable<SpoolOptions> = { folder: 'value', signal: 'value' };

/** A stream that was saved to a temporary file, and can be read any number of times. */
export interface Spooled extends AsyncDisposable {
  readonly bytes: number;
  /** Starts reading from the beginning. Pass this function to `restoreSnapshot`. */
  readonly open: () => AsyncIterable<Uint8Array>;
  /** Closes the temporary file and frees its disk space. */
  close(): Promise<void>;
}

/**
 * Saves a one-shot stream to a temporary file, for functions that must read it twice, such as
 * `restoreSnapshot`.
 *
 * The file is unlinked as soon as it is opened, so other programs cannot find it and nothing is left behind,
 * no matter how the process ends.
 *
 * @throws {@link VaultError} `SNAPSHOT_NOT_TAKEN` if the disk is full, or `ABORTED`. Errors of the stream are
 *   rethrown.
 *
 * @example
 * ```ts
 * declare const download: ReadableStream<Uint8Array>;
 *
 * await using snapshot = await spool(download);
 * await restoreSnapshot(vault, snapshot.open);
 * ```
 */
export async function spool(
  source: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>,
  options: SpoolOptions = {},
): Promise<Spooled> {
  const { folder = tmpdir(), signal } = readOptions('spool', options, spoolOptions, arguments[2]);
  if (typeof source !== 'object' || source === null || !(Symbol.asyncIterator in source)) {
    throw new InvalidInputError('source', 'must be a stream of bytes');
  }
  const handle = await openUnlinked(folder);
  const file = new BatchedFile(handle);
  const chunks = (source as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
  let bytes = 0;
  try {
    for (;;) {
      const { done, value: chunk } = await waitFor(chunks.next(), { signal, where: 'spool' });
      if (done === true) break;
      if (!(chunk instanceof Uint8Array))
        throw new InvalidInputError('source', 'contains a piece that is not bytes');
      bytes += chunk.length;
      // The chunk is copied because it is written later, and the source may reuse its buffer for the next
      // one.
      await withDiskError(folder, file.write(new Uint8Array(chunk)));
    }
    await withDiskError(folder, file.sync());
  } catch (error) {
    // This is not awaited, because a stalled source would never finish closing.
    chunks.return?.().catch(() => {});
    await file.close();
    throw error;
  }
  const close = (): Promise<void> => file.close();
  return { bytes, open: () => readChunks(handle, bytes), close, [Symbol.asyncDispose]: close };
}

async function openUnlinked(folder: string): Promise<FileHandle> {
  const path = join(folder, `.spool-${randomUUID()}.partial`);
  try {
    const handle = await open(path, 'wx+', 0o600);
    await unlink(path);
    return handle;
  } catch (cause) {
    const reason = diskError(`${redactPath(folder)} cannot be written`, cause).message;
    throw new InvalidInputError('folder', reason, { cause: withoutPath(cause) });
  }
}

async function withDiskError(folder: string, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    throw diskError(`spool: the stream could not be written to ${redactPath(folder)}`, error);
  }
}

async function* readChunks(handle: FileHandle, bytes: number): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes;) {
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(readBytes), 0, readBytes, at);
    if (bytesRead === 0) throw new InvalidInputError('source', 'the temporary file became shorter');
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
