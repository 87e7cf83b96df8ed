import { stat } from 'node:fs/promises';
import { decodeText } from '../../core/decode-text.ts';
import { startTimer } from '../../core/timers.ts';
import { readSmallFile, unreadable } from './read-small-file.ts';
import { redactPath } from './redact-path.ts';

/** A file that was modified more recently than this may still be being written. */
const settledMs = 100;
/** A file that changes constantly is used as it is after this many retries. */
const maxRetries = 20;

/**
 * Reads a small text file that another process writes, and waits until it has stopped changing.
 *
 * @throws {@link InvalidInputError} naming the path, if the file cannot be read, is larger than `maxBytes` or
 *   is not UTF-8. For a file system error, `cause.code` is Node's code, such as `ENOENT`.
 */
export async function readSettledFile(path: string, maxBytes: number): Promise<string> {
  const where = redactPath(path);
  const statFile = () =>
    stat(path).catch((error: unknown) => {
      throw unreadable(path, where, error);
    });
  for (let retries = 0; ; retries++) {
    const before = await statFile();
    const bytes = await readSmallFile(path, where, maxBytes);
    const after = await statFile();
    const ageMs = Date.now() - after.mtimeMs;
    const settled = after.mtimeMs === before.mtimeMs && (ageMs >= settledMs || ageMs < 0);
    // A pipe can be read only once, so it is never retried.
    if (settled || retries >= maxRetries || !after.isFile()) return decodeText(bytes, where);
    await new Promise<void>(resolve => startTimer(resolve, settledMs / 2));
  }
}
