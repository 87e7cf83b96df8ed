import { utimes, writeFile } from 'node:fs/promises';

/** Backdates a file, because the library waits for a file that may still be being written. */
export async function settle(path: string): Promise<void> {
  const past = new Date(Date.now() - 10_000);
  await utimes(path, past, past);
}

export async function putSettled(path: string, text: string | Uint8Array): Promise<void> {
  await writeFile(path, text);
  await settle(path);
}
