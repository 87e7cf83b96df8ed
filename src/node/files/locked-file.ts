import { rename, rm } from 'node:fs/promises';
import { systemClock } from '../../core/clock.ts';
import { sleepInRealTime } from '../../core/real-time.ts';

const maxWaitMs = 5000;

/**
 * Whether an error may only mean that another process, such as a virus scanner, has the file open. Windows reports
 * that with the same codes as a missing permission.
 */
export function mayBeLocked(error: unknown): boolean {
  const { code } = error as { code?: string };
  return process.platform === 'win32' && (code === 'EPERM' || code === 'EACCES' || code === 'EBUSY');
}

/** Runs a file operation, and on Windows retries it for some seconds while the file may be locked. */
export async function retryWhileLocked(
  attempt: (isRetry: boolean) => Promise<void>,
  isLocked: (error: unknown) => boolean = mayBeLocked,
): Promise<void> {
  // The pauses are added up, because the clock stands still under fake timers.
  for (let waitedMs = 0; ;) {
    try {
      return await attempt(waitedMs > 0);
    } catch (error) {
      if (!isLocked(error) || waitedMs >= maxWaitMs) throw error;
    }
    const pauseMs = Math.min(waitedMs + 10, 100);
    await sleepInRealTime(systemClock, pauseMs);
    waitedMs += pauseMs;
  }
}

/**
 * Renames a file or folder, and replaces a file that has the new name. Every rename goes through this function.
 *
 * @param checkTarget - Throws if `to` must not be replaced. It runs before every attempt, because another process
 *   may write there in between.
 */
export function renameWithRetry(
  from: string,
  to: string,
  checkTarget?: (isRetry: boolean) => Promise<void>,
): Promise<void> {
  return retryWhileLocked(async isRetry => {
    await checkTarget?.(isRetry);
    await rename(from, to);
  });
}

/** Deletes a folder with its files. On Windows, a deleted file can stay in it until its last reader closes it. */
export function removeFolder(path: string): Promise<void> {
  return retryWhileLocked(
    () => rm(path, { recursive: true, force: true }),
    error =>
      mayBeLocked(error) ||
      (process.platform === 'win32' && (error as { code?: string }).code === 'ENOTEMPTY'),
  );
}
