import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onExit } from './on-exit.ts';
import { waitUntil } from './wait-until.ts';

/**
 * Acquires a cross-process lock by creating a folder, and returns a function that releases it. A lock whose owner is
 * dead is taken over.
 */
export async function lockFolder(folder: string, onWait: () => void): Promise<() => void> {
  let notified = false;
  await waitUntil(
    `${folder} is free`,
    () => {
      try {
        mkdirSync(folder);
        writeFileSync(join(folder, 'pid'), String(process.pid));
        return true;
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
      }
      if (ownerIsDead(folder)) rmSync(folder, { recursive: true, force: true });
      else if (!notified) {
        notified = true;
        onWait();
      }
      return false;
    },
    { timeoutMs: 30 * 60_000, everyMs: 200 },
  );
  const unlock = (): void => {
    cancelCleanup();
    rmSync(folder, { recursive: true, force: true });
  };
  const cancelCleanup = onExit(unlock);
  return unlock;
}

function ownerIsDead(folder: string): boolean {
  let pid: number;
  try {
    pid = Number(readFileSync(join(folder, 'pid'), 'utf8'));
  } catch {
    // The lock is being acquired or released right now.
    return false;
  }
  if (!(pid > 0)) return false;
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'ESRCH';
  }
}
