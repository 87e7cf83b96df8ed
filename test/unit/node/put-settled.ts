import { utimes, writeFile } from 'node:fs/promises';

/** Makes a file look as it does some time after somebody wrote it: the library waits for one that is still written to. */
export async function settle(path: string): Promise<void> {
  const past = new Date(Date.now() - 10_000);
  await utimes(path, past, past);
}

export async function putSettled(path: string, text: string | Uint8Array): Promise<void> {
  await writeFile(path, text);
  await settle(path);
}
