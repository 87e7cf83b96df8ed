import { execFileSync } from 'node:child_process';

/**
 * Makes every write of a server to a file fail, as on a full disk, and returns a function that frees the disk. A restart
 * frees it too. It needs `prlimit`, which is part of util-linux.
 *
 * The cluster must be idle: a server that has stored an entry but cannot apply it exits, instead of getting stuck.
 */
export function fillDisk({ pid }: { readonly pid: number | undefined }): () => void {
  // Only the soft limit changes, because raising a hard limit needs privileges.
  const limit = (bytes: string): void => void execFileSync('prlimit', [`--pid=${pid}`, `--fsize=${bytes}:`]);
  limit('0');
  return () => limit('unlimited');
}
