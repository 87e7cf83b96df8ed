import { constants } from 'node:fs';
import { type FileHandle, open, readdir, readFile, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { findTaken, giveName, syncFile, syncFolder, unlessMissing } from '../files/disk-file.ts';
import { isPartialOf } from './partial-name.ts';

/** Room for the keys, held until they come. */
const reservation = ' '.repeat(1 << 16);

/**
 * Proves that keys can be written beside their file, read back and named, and keeps the room for them.
 *
 * @throws {@link InvalidInputError} when that fails.
 */
export async function reservePartial(partial: string): Promise<void> {
  try {
    await tryNaming(partial);
    await writeWhole(partial, reservation);
  } catch (cause) {
    await unlink(partial).catch(() => {});
    const { code } = cause as { code?: string };
    const reason = code === undefined ? (cause as Error).message : code;
    throw new InvalidInputError('keyFile', `${partial} cannot be written: ${reason}`, { cause });
  }
}

/** Names an empty file in the way that {@link publishKeys} will. */
async function tryNaming(partial: string): Promise<void> {
  const [from, to] = ['x', 'y'].map(letter => partial.replace(/.(?=\.partial$)/, letter)) as [string, string];
  try {
    await writeWhole(from, ' ');
    // A run that starts at the same time may have deleted it.
    await giveName(from, to, refuseTaken).catch(unlessMissing);
  } finally {
    for (const name of [from, to]) await unlink(name).catch(() => {});
  }
}

/** Writes the keys, and gives them their name when all of them are on the disk. They are never deleted again. */
export async function publishKeys(
  text: string,
  { partial, path, isSaved }: { partial: string; path: string; isSaved: () => Promise<boolean> },
): Promise<void> {
  await writeWhole(partial, text);
  try {
    await giveName(partial, path, refuseTaken);
  } catch (cause) {
    // A run that started meanwhile may have given them their name.
    if (!(await isSaved())) {
      const message = `${path} is there already or cannot be made; the keys are in ${partial}`;
      throw new Error(message, { cause });
    }
  }
  await unlink(partial).catch(() => {});
  // The keys are in place by now: what goes wrong with the folder must not say otherwise.
  await syncFolder(dirname(path)).catch(() => {});
}

/**
 * Finishes what an earlier run was killed in: whole keys that have no name yet get it. Deletes reservations.
 *
 * @throws {@link InvalidInputError} when there is something else that may be keys.
 */
export async function nameLeftOver(path: string, read: (path: string) => Promise<object>): Promise<void> {
  const names = await readdir(dirname(path)).catch(() => []);
  for (const name of names.filter(one => isPartialOf(path, one))) {
    const partial = join(dirname(path), name);
    const text = await readFile(partial, 'latin1').catch(unlessMissing);
    if (text === undefined) continue;
    if (text.trim() !== '') await nameKeys(partial, path, read);
    // Of a run that never had keys; one that is still under way makes it anew.
    await unlink(partial).catch(() => {});
  }
}

async function nameKeys(
  partial: string,
  path: string,
  read: (path: string) => Promise<object>,
): Promise<void> {
  const refuse = (problem: string, cause?: unknown): InvalidInputError =>
    new InvalidInputError('keyFile', `${partial} holds what an earlier run left${problem}`, { cause });
  const keys = await read(partial).catch((cause: unknown) => {
    throw refuse(', perhaps keys; move it away', cause);
  });
  try {
    await giveName(partial, path, refuseTaken);
  } catch (cause) {
    const others = await read(path).catch(() => undefined);
    if (JSON.stringify(others) !== JSON.stringify(keys))
      throw refuse(
        `: other keys than ${path}. Find out which open the cluster, and move the others away`,
        cause,
      );
  }
}

/** A run that starts at the same time may take the file for an empty one and delete it: then this writes it again. */
async function writeWhole(partial: string, text: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    // Without O_TRUNC: a disk that is full by now still has the room that was reserved.
    const file = await open(partial, constants.O_RDWR | constants.O_CREAT, 0o600);
    try {
      await fill(file, text);
    } finally {
      await file.close();
    }
    const found = await readFile(partial, 'utf8').catch(unlessMissing);
    if (found === text) return;
    if (found !== undefined || attempt === 3)
      throw new Error(`${partial} does not read back as it was written`);
  }
}

async function fill(file: FileHandle, text: string): Promise<void> {
  const bytes = Buffer.from(text);
  try {
    for (let at = 0; at < bytes.length; )
      at += (await file.write(bytes, at, bytes.length - at, at)).bytesWritten;
    await file.truncate(bytes.length);
    await syncFile(file);
  } finally {
    bytes.fill(0);
  }
}

async function refuseTaken(path: string): Promise<void> {
  if ((await findTaken('keyFile', path)) !== undefined)
    throw new InvalidInputError('keyFile', `${path} is there already`);
}
