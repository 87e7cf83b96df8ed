import { stat, writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import { whileTimePasses } from './loopback.ts';

/** Calls `read` when the file has held `partial` for 30 ms, and completes the file once `read` waits or has ended. */
export async function readWhileWritten<T>(
  path: string,
  { partial, complete }: { readonly partial: string; readonly complete: string },
  read: () => Promise<T>,
): Promise<T> {
  await writeFile(path, partial);
  const { mtimeMs } = await stat(path);
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'], now: Math.ceil(mtimeMs) + 30 });
  try {
    let hasEnded = false;
    const reading = read();
    void Promise.allSettled([reading]).then(() => (hasEnded = true));
    while (!hasEnded && vi.getTimerCount() === 0) await setImmediate();
    await writeFile(path, complete);
    return await whileTimePasses(reading);
  } finally {
    vi.useRealTimers();
  }
}
