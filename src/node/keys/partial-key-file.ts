import { constants } from 'node:fs';
import { type FileHandle, open, readdir, readFile, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { findExisting, ignoreMissing, renameNoReplace, syncFile, syncFolder } from '../files/disk-file.ts';
import { retryWhileLocked } from '../files/locked-file.ts';
import { describeDenial } from '../files/permission-model.ts';
import { isPartialOf, newPartialName } from './partial-name.ts';

/** Filler that reserves disk space until the keys are written. */
const reservation = ' '.repeat(1 << 16);

/**
 * Verifies that a temporary key file can be written, read back and renamed, and reserves disk space for the
 * keys.
 *
 * @throws {@link InvalidInputError} if any of these steps fails.
 */
export async function reservePartial(partial: string, path: string): Promise<void> {
  try {
    await testRename(path);
    await writeAndVerify(partial, reservation);
  } catch (cause) {
    await unlink(partial).catch(() => {});
    const { code } = cause as { code?: string };
    const reason = describeDenial(cause) ?? code ?? (cause as Error).message;
    throw new InvalidInputError('keyFile', `${partial} cannot be written: ${reason}`, { cause });
  }
}

/** Returns whether a temporary file may have the keys of a save that failed, which a reservation would overwrite. */
export function mayHaveKeys(partial: string): Promise<boolean> {
  return readFile(partial, 'latin1').then(
    text => text.trim() !== '',
    (error: { code?: string }) => error.code !== 'ENOENT',
  );
}

/** Tests the rename that {@link publishKeys} will perform, using a blank file. */
async function testRename(path: string): Promise<void> {
  const [from, to] = [newPartialName(path), newPartialName(path)];
  try {
    await writeAndVerify(from, ' ');
    // A concurrent run may have deleted the blank file as a leftover.
    await renameNoReplace(from, to, rejectExisting).catch(ignoreMissing);
  } finally {
    for (const name of [from, to]) await unlink(name).catch(() => {});
  }
}

/**
 * Writes the keys, and gives the file its final name once it is on disk. Written keys are never deleted, even
 * after an error.
 */
export async function publishKeys(
  text: string,
  { partial, path, isSaved }: { partial: string; path: string; isSaved: () => Promise<boolean> },
): Promise<void> {
  await writeAndVerify(partial, text);
  try {
    await renameNoReplace(partial, path, rejectExisting);
  } catch (cause) {
    // A run that started in the meantime may have already moved these keys into place.
    if (!(await isSaved())) {
      const message = `${path} already exists or cannot be created; the keys are in ${partial}`;
      throw new Error(message, { cause });
    }
  }
  await retryWhileLocked(() => unlink(partial)).catch(() => {});
  // The keys are already in place, so a failure to flush the folder must not be reported as a failed save.
  await syncFolder(dirname(path)).catch(() => {});
}

/**
 * Recovers from a run that was killed. A temporary file with complete keys gets its final name, and space
 * reservations are deleted.
 *
 * @throws {@link InvalidInputError} if a temporary file has other content that may be keys.
 */
export async function recoverLeftover(path: string, read: (path: string) => Promise<object>): Promise<void> {
  const names = await readdir(dirname(path)).catch(async (cause: { code?: string }) => {
    // A folder may be writable without being listable, and an existing key file is usable without the search.
    if (/^(?:ENOENT|EACCES|EPERM)$/.test(String(cause.code)) || (await findExisting('keyFile', path)))
      return [];
    throw new InvalidInputError(
      'keyFile',
      `${dirname(path)} cannot be searched for the keys of an earlier run: ${cause.code}`,
      { cause },
    );
  });
  for (const name of names.filter(one => isPartialOf(path, one))) {
    const partial = join(dirname(path), name);
    const text = await readFile(partial, 'latin1').catch(ignoreMissing);
    if (text === undefined) continue;
    if (text.trim() !== '') await recoverKeys(partial, path, read);
    // The keys are in place, or the file was only a reservation. A run that is still in progress recreates
    // its reservation.
    await unlink(partial).catch(() => {});
  }
}

async function recoverKeys(
  partial: string,
  path: string,
  read: (path: string) => Promise<object>,
): Promise<void> {
  const leftoverError = (problem: string, cause?: unknown): InvalidInputError =>
    new InvalidInputError('keyFile', `${partial} holds what an earlier run left${problem}`, { cause });
  const keys = await read(partial).catch((cause: unknown) => {
    throw leftoverError(', perhaps keys; move it away', cause);
  });
  try {
    await renameNoReplace(partial, path, rejectExisting);
  } catch (cause) {
    const others = await read(path).catch((error: unknown) => {
      throw leftoverError(
        `: keys that cannot be moved into place (${messageOf(cause)}; ${messageOf(error)}). Keep that file`,
        cause,
      );
    });
    if (JSON.stringify(others) !== JSON.stringify(keys))
      throw leftoverError(
        `: other keys than ${path}. Find out which keys unseal the cluster, and move the others away`,
        cause,
      );
  }
}

/**
 * Writes a file and reads it back. It retries if the file has disappeared, because a concurrent run may
 * mistake it for an abandoned reservation and delete it.
 */
async function writeAndVerify(partial: string, text: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    // The file is opened without O_TRUNC, so that the reserved space is kept even if the disk has filled up.
    const file = await open(partial, constants.O_RDWR | constants.O_CREAT, 0o600);
    try {
      await fill(file, text);
    } finally {
      await file.close();
    }
    const found = await readFile(partial, 'utf8').catch(ignoreMissing);
    if (found === text) return;
    if (found !== undefined || attempt === 3)
      throw new Error(`${partial} does not read back as it was written`);
  }
}

async function fill(file: FileHandle, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  try {
    for (let at = 0; at < bytes.length;)
      at += (await file.write(bytes, at, bytes.length - at, at)).bytesWritten;
    await file.truncate(bytes.length);
    await syncFile(file);
  } finally {
    bytes.fill(0);
  }
}

async function rejectExisting(path: string): Promise<void> {
  if ((await findExisting('keyFile', path)) !== undefined)
    throw new InvalidInputError('keyFile', `${path} already exists`);
}
