import { stat } from 'node:fs/promises';
import { decodeText } from './decode-text.ts';
import { readSmallFile, unreadable } from './read-small-file.ts';
import { shownPath } from './shown-path.ts';

/** A file younger than this may still be written to. */
const settledMs = 100;
/** One that is written to all the time is read as it is after so many looks. */
const mostLooks = 20;

/**
 * The text of a small file that someone else writes, once nobody writes to it any more. It may be saved as UTF-8 or
 * UTF-16, with or without a byte order mark.
 *
 * @throws {@link InvalidInputError} that names the path, when it cannot be read, is larger than `largestBytes` or is in
 *   another encoding. When the file system refused, `cause.code` is Node's (`ENOENT`, ...).
 */
export async function readSettledFile(path: string, largestBytes: number): Promise<string> {
  const where = shownPath(path);
  const look = () =>
    stat(path).catch((error: unknown) => {
      throw unreadable(where, error);
    });
  for (let looks = 0; ; looks++) {
    const before = await look();
    const bytes = await readSmallFile(path, where, largestBytes);
    const after = await look();
    const ageMs = Date.now() - after.mtimeMs;
    const settled = after.mtimeMs === before.mtimeMs && (ageMs >= settledMs || ageMs < 0);
    // What came out of a pipe comes only once.
    if (settled || looks >= mostLooks || !after.isFile()) return decodeText(bytes, where);
    await new Promise(resolve => setTimeout(resolve, settledMs / 2));
  }
}
