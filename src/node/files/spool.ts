import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { BatchedFile, diskError } from './disk-file.ts';
import { shownPath, withoutPath } from './shown-path.ts';

export interface SpoolOptions {
  /** Where the temporary file goes; it needs room for the whole stream. Default: the system's own folder. */
  readonly folder?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A stream that was put aside, to be read as often as needed. */
export interface Spooled extends AsyncDisposable {
  readonly bytes: number;
  /** Opens it anew; give this to `restoreSnapshot`. */
  readonly open: () => AsyncIterable<Uint8Array>;
  /** Gives the room on the disk back. */
  close(): Promise<void>;
}

const readBytes = 1 << 16;

/**
 * Puts a stream that comes only once into a temporary file, for what has to read it twice, such as
 * `restoreSnapshot`.
 *
 * The file loses its name as soon as it is open, so that nobody else finds it and nothing is left however this
 * process ends.
 *
 * ```ts
 * await using snapshot = await spool(response.body);
 * await restoreSnapshot(vault, snapshot.open);
 * ```
 *
 * @throws {@link VaultError} `SNAPSHOT_NOT_TAKEN` when the disk is full, `ABORTED`. Errors of the stream pass through.
 */
export async function spool(
  source: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>,
  options: SpoolOptions = {},
): Promise<Spooled> {
  const { folder = tmpdir(), signal } = options;
  if (typeof source !== 'object' || source === null || !(Symbol.asyncIterator in source)) {
    throw new InvalidInputError('source', 'must be a stream of bytes');
  }
  const handle = await openNameless(folder);
  const file = new BatchedFile(handle);
  const pieces = (source as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
  let bytes = 0;
  try {
    for (;;) {
      const { done, value: piece } = await waitFor(pieces.next(), { signal, where: 'spool' });
      if (done === true) break;
      if (!(piece instanceof Uint8Array))
        throw new InvalidInputError('source', 'contains a piece that is not bytes');
      bytes += piece.length;
      // A copy: it is written later, and the source may read the next piece into the same buffer.
      await onDisk(folder, file.write(new Uint8Array(piece)));
    }
    await onDisk(folder, file.sync());
  } catch (error) {
    // Not waited for: a source that stands still does not end either.
    pieces.return?.().catch(() => {});
    await file.close();
    throw error;
  }
  const close = (): Promise<void> => file.close();
  return { bytes, open: () => piecesOf(handle, bytes), close, [Symbol.asyncDispose]: close };
}

async function openNameless(folder: string): Promise<FileHandle> {
  const path = join(folder, `.spool-${randomUUID()}.partial`);
  try {
    const handle = await open(path, 'wx+', 0o600);
    await unlink(path);
    return handle;
  } catch (cause) {
    const reason = diskError(`${shownPath(folder)} cannot be written`, cause).message;
    throw new InvalidInputError('folder', reason, { cause: withoutPath(cause) });
  }
}

async function onDisk(folder: string, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    throw diskError(`spool: the stream could not be put into ${shownPath(folder)}`, error);
  }
}

async function* piecesOf(handle: FileHandle, bytes: number): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes; ) {
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(readBytes), 0, readBytes, at);
    if (bytesRead === 0) throw new InvalidInputError('source', 'the temporary file became shorter');
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
