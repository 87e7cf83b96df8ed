import type { Storage } from './storage.ts';

/** Every key below a prefix in the order of the servers: the keys of a folder, then its folders from last to first. */
export function scanKeys(storage: Storage, prefix: string): readonly string[] {
  const keys: string[] = [];
  const folders = [''];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    for (const child of storage.list(prefix + folder)) {
      if (child.endsWith('/')) folders.push(folder + child);
      else keys.push(folder + child);
    }
  }
  return keys;
}
