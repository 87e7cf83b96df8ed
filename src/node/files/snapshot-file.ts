import { createReadStream } from 'node:fs';
import { type FileHandle, open, stat, unlink } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import type { SnapshotSink } from '../../lifecycle/snapshots/snapshot-sink.ts';
import { BatchedFile, diskError, findTaken, giveName, syncFolder, unlessMissing } from './disk-file.ts';
import { giveSigns, partialPath, removeLeftovers } from './partial-file.ts';
import { shownPath, withoutPath } from './shown-path.ts';

/**
 * Stores a snapshot as a file. While it comes in it has another name in the same folder; it gets its own only
 * when it was verified and every byte is on the disk. A file that is there already is never overwritten. Only
 * its owner can read it. What a killed process has left of the same file is removed first.
 *
 * @throws {@link InvalidInputError} when the path is taken or the folder cannot be written; {@link VaultError}
 *   `SNAPSHOT_NOT_TAKEN` when the disk fails (`cause.code` is Node's: `ENOSPC`, `EROFS`, ...). Nothing is
 *   left behind; only when the folder fails after the file was named, the file stays and the message says so.
 */
export function fileSink(path: string): SnapshotSink {
  return {
    async open() {
      await removeLeftovers(dirname(path), basename(path));
      await refuseTaken(path);
      const partial = partialPath(path);
      let handle: FileHandle;
      try {
        handle = await open(partial, 'wx', 0o600);
      } catch (cause) {
        const reason = diskError(`the folder of ${shownPath(path)} cannot be written`, cause).message;
        throw new InvalidInputError('path', reason, { cause: withoutPath(cause) });
      }
      const file = new BatchedFile(handle);
      const stopSigns = giveSigns(handle);
      const failing = async <T>(work: Promise<T>): Promise<T> => {
        try {
          return await work;
        } catch (error) {
          throw isVaultError(error)
            ? error
            : diskError(`${shownPath(path)} could not be written and was not kept`, error);
        }
      };
      const commit = async (): Promise<void> => {
        await failing(file.sync());
        stopSigns();
        await file.close();
        await failing(giveName(partial, path, refuseTaken));
        await settle(partial, path);
      };
      let committed: Promise<boolean> = Promise.resolve(false);
      return {
        write: piece => failing(file.write(piece)),
        async commit() {
          const committing = commit();
          committed = committing.then(
            () => true,
            () => false,
          );
          await committing;
          return path;
        },
        async discard(reason) {
          stopSigns();
          await file.close();
          await unlink(partial).catch(() => {});
          // Called off while it got its name: nobody was told that it is there. After any other end somebody may look for it.
          if (isVaultError(reason, 'ABORTED') && (await committed)) await unlink(path).catch(() => {});
        },
      };
    },
  };
}

/** From here on the snapshot is there, whole and verified: a failure must not say otherwise. */
async function settle(partial: string, path: string): Promise<void> {
  try {
    // Gone already where it was renamed.
    await unlink(partial).catch(unlessMissing);
    await syncFolder(dirname(path));
  } catch (error) {
    throw diskError(
      `${shownPath(path)} is there and verified, but its name may not outlive a power cut`,
      error,
    );
  }
}

/**
 * A snapshot in a file, for `restoreSnapshot` and `verifySnapshot`: opened anew each time it is read.
 *
 * @throws {@link InvalidInputError} while it is read, when there is no such file or it is a directory.
 */
export function fileSource(path: string): () => AsyncIterable<Uint8Array> {
  return async function* pieces(): AsyncGenerator<Uint8Array, void, undefined> {
    const found = await stat(path).catch((error: unknown) => {
      const cause = withoutPath(error);
      throw new InvalidInputError('path', `${shownPath(path)} cannot be read: ${cause.message}`, { cause });
    });
    if (!found.isFile())
      throw new InvalidInputError('path', `${path} is ${found.isDirectory() ? 'a directory' : 'no file'}`);
    yield* createReadStream(path, { highWaterMark: 1 << 16 });
  };
}

async function refuseTaken(path: string): Promise<void> {
  const found = await findTaken('path', path);
  if (found === undefined) return;
  const what = found.isDirectory()
    ? 'a directory; give the name of a file in it'
    : 'there already; a snapshot is never written over another';
  throw new InvalidInputError('path', `${path} is ${what}`);
}
