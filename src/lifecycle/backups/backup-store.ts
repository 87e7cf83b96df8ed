import { checkMethods } from '../../core/check-methods.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { shownName } from '../../core/key-material.ts';
import type { SnapshotSink } from '../snapshots/snapshot-sink.ts';

/**
 * The storage for backups. Use `backupFolder` or `backupBucket` from `./node`, or implement these methods for
 * other storage. Names consist only of letters, digits, dots and dashes.
 */
export interface BackupStore {
  /** Returns the names of all completely written files. */
  list(): Promise<readonly string[]>;
  /**
   * Returns a sink that writes one file. The file must not be listed before `commit` or after `discard`, and
   * must never overwrite an existing file.
   */
  put(name: string): SnapshotSink;
  /** Streams the content of a file from its beginning. */
  read(name: string): AsyncIterable<Uint8Array>;
  /** Deletes a file. A file that does not exist is not an error. */
  delete(name: string): Promise<void>;
  /**
   * Deletes the leftovers of unfinished writes that are older than `olderThanMs`, and returns their names.
   */
  sweep?(olderThanMs: number): Promise<readonly string[]>;
  /**
   * Returns whether the storage currently forbids deleting a file, as S3 Object Lock does. `pruneBackups`
   * leaves such a file for a later run.
   */
  isRetained?(name: string): Promise<boolean>;
}

/** Checks only the method that a call needs first, because a read-only store may lack the others. */
export function checkBackupStore(store: BackupStore, method: keyof BackupStore, where = 'store'): void {
  checkMethods(where, store, [method], 'a backup store, such as backupFolder(path) or backupBucket(options)');
}

export function isStoredName(name: string): boolean {
  return typeof name === 'string' && /^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(name);
}

/** Returns the name, after checking that it cannot be used for path traversal. */
export function checkStoredName(name: string): string {
  if (!isStoredName(name))
    throw new InvalidInputError('name', `"${shownName(name)}" is not a valid backup name`);
  return name;
}
