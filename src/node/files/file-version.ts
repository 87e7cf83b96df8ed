import type { Stats } from 'node:fs';

/** Returns text that changes when a file is written or replaced. It uses `ctime`, because a copy can keep `mtime`. */
export function fileVersion({ ino, size, ctimeMs }: Stats): string {
  return `${ino} ${size} ${ctimeMs}`;
}
