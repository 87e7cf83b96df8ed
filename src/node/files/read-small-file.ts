import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { InvalidInputError } from '../../core/errors.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import { withoutPath } from './redact-path.ts';

/**
 * Reads an entire file, or throws if it is larger than `maxBytes`. The limit also protects against a device
 * or a pipe that never ends.
 *
 * @param where - What to name in an error: the path as {@link shownPath} returns it, or a setting.
 * @throws {@link InvalidInputError} whose `cause` has Node's `code`, such as `ENOENT`.
 */
export async function readSmallFile(path: string, where: string, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  try {
    // `end` is inclusive, so this reads one byte more than the limit, which reveals a file that is too large.
    for await (const chunk of createReadStream(path, { end: maxBytes })) chunks.push(chunk as Buffer);
  } catch (error) {
    throw unreadable(path, where, error);
  }
  return checkSize(Buffer.concat(chunks), where, maxBytes);
}

/** The synchronous version of {@link readSmallFile}. */
export function readSmallFileSync(path: string, where: string, maxBytes: number): Buffer {
  const bytes = Buffer.allocUnsafe(maxBytes + 1);
  let length = 0;
  try {
    const file = openSync(path, 'r');
    try {
      // A file that is known to be too large is not read at all.
      if (fstatSync(file).size > maxBytes) length = bytes.length;
      for (let read = -1; read !== 0 && length < bytes.length; length += read) {
        read = readSync(file, bytes, length, bytes.length - length, null);
      }
    } finally {
      closeSync(file);
    }
  } catch (error) {
    throw unreadable(path, where, error);
  }
  return checkSize(bytes.subarray(0, length), where, maxBytes);
}

function checkSize(bytes: Buffer, where: string, maxBytes: number): Buffer {
  if (bytes.length <= maxBytes) return bytes;
  const limit = maxBytes >= 1 << 20 ? `${maxBytes >> 20} MB` : `${maxBytes >> 10} kB`;
  throw new InvalidInputError(where, `is larger than ${limit}; is this the right file?`);
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'permission denied',
  EISDIR: 'is a directory, not a file',
};

/** The error for a file that cannot be read. */
export function unreadable(path: string, where: string, error: unknown): InvalidInputError {
  const cause = withoutPath(error);
  const { message: code } = cause;
  const reason = reasons[code] ?? `cannot be read: ${code}`;
  // On Windows, `error.path` is absolute, which hides the quotes around the given path.
  const stray = code === 'ENOENT' ? strayProblem(path) : undefined;
  return new InvalidInputError(where, stray === undefined ? reason : `${reason}; the path ${stray}`, {
    cause,
  });
}
