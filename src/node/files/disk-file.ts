import { fsync, type Stats } from 'node:fs';
import { type FileHandle, link, lstat, open, rename } from 'node:fs/promises';
import { promisify } from 'node:util';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { shownPath, withoutPath } from './shown-path.ts';

/** So many bytes are gathered for one call to the disk; more would cost memory and save next to no time. */
const batchBytes = 1 << 19;

/** Writes pieces to an open file in large batches, one of them on its way while the next one gathers. */
export class BatchedFile {
  readonly file: FileHandle;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #onItsWay: Promise<void> = Promise.resolve();

  constructor(file: FileHandle) {
    this.file = file;
  }

  /** Resolves when the next piece may come. A later call reports a failure of the disk. */
  async write(piece: Uint8Array): Promise<void> {
    this.#waiting.push(piece);
    this.#waitingBytes += piece.length;
    if (this.#waitingBytes >= batchBytes) await this.#send();
  }

  /** Writes what is waiting and makes sure that all of it is on the disk. */
  async sync(): Promise<void> {
    await this.#send();
    await this.#onItsWay;
    await syncFile(this.file);
  }

  /** Lets the file go, whatever state it is in. */
  async close(): Promise<void> {
    await this.#onItsWay.catch(() => {});
    await this.file.close().catch(() => {});
  }

  async #send(): Promise<void> {
    await this.#onItsWay;
    const batch = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#onItsWay = writeAll(this.file, batch);
    this.#onItsWay.catch(() => {});
  }
}

/** A full disk may take a part of a batch and refuse the rest only when asked once more. */
async function writeAll(file: FileHandle, batch: Uint8Array[]): Promise<void> {
  while (batch.length > 0) {
    let { bytesWritten } = await file.writev(batch);
    while (batch[0] !== undefined && bytesWritten >= batch[0].length)
      bytesWritten -= (batch.shift() as Uint8Array).length;
    if (batch[0] !== undefined && bytesWritten > 0) batch[0] = batch[0].subarray(bytesWritten);
  }
}

const advice: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full; free some space or choose another place',
  EDQUOT: 'the quota is used up; free some space or choose another place',
  EROFS: 'the disk has become read-only; look at its health before anything else',
  EIO: 'the disk fails; do not trust it',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOENT: 'it does not exist',
  EISDIR: 'it is a directory',
};

/** The error for a failure of the disk: where, what, and what to do. */
export function diskError(doing: string, cause: unknown): VaultError {
  const { code = 'unknown failure' } = cause as { code?: string };
  const words = advice[code];
  return new VaultError('SNAPSHOT_NOT_TAKEN', `${doing}: ${code}${words === undefined ? '' : `, ${words}`}`, {
    cause: withoutPath(cause),
  });
}

/** What has the name of a file to be made; also a link that leads nowhere, to a disk that is not there. */
export async function findTaken(where: string, path: string): Promise<Stats | undefined> {
  if (/(^|[\\/])$/.test(path)) throw new InvalidInputError(where, 'must name a file');
  return await lstat(path).catch((cause: { code?: string }) => {
    if (cause.code === 'ENOENT') return undefined;
    const problem = `${shownPath(path)} cannot be looked at: ${cause.code}`;
    throw new InvalidInputError(where, problem, { cause: withoutPath(cause) });
  });
}

/** How file systems (exFAT, many shares, Windows) report a call that they do not support. */
const unknownThere = new Set(['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL', 'EISDIR']);

/**
 * Gives a finished file its own name. Unlike a rename, a link never takes the place of a file that came in between;
 * where there are no links, `refuseTaken` has the last look before the rename.
 */
export async function giveName(
  partial: string,
  path: string,
  refuseTaken: (path: string) => Promise<void>,
): Promise<void> {
  try {
    await link(partial, path);
  } catch (error) {
    const { code = '' } = error as { code?: string };
    if (code === 'EEXIST' || unknownThere.has(code)) await refuseTaken(path);
    if (!unknownThere.has(code)) throw error;
    await rename(partial, path);
  }
}

/** Puts what was written on the disk. Yarn's Plug'n'Play replaces `FileHandle` by a class whose `sync` throws. */
export async function syncFile(file: FileHandle): Promise<void> {
  await (process.versions['pnp'] === undefined ? file.sync() : promisify(fsync)(file.fd));
}

/** Makes a new name in a folder, or its absence, outlive a power cut, where the file system lets one ask for it. */
export async function syncFolder(path: string): Promise<void> {
  const folder = await open(path, 'r');
  try {
    await syncFile(folder);
  } catch (error) {
    if (!unknownThere.has((error as { code?: string }).code ?? '')) throw error;
  } finally {
    await folder.close();
  }
}

/** For what may be gone already. */
export function unlessMissing(error: { code?: string }): undefined {
  if (error.code !== 'ENOENT') throw error;
}
