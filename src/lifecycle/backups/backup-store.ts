import { InvalidInputError } from '../../core/errors.ts';
import type { SnapshotSink } from '../snapshots/snapshot-sink.ts';

/**
 * Where backups are kept: `backupFolder` or `backupBucket` of `./node`, or your own. Names hold letters, digits, dots
 * and dashes only. Everything else that this package needs of a storage is in these few calls.
 */
export interface BackupStore {
  /** The names of all that is complete. */
  list(): Promise<readonly string[]>;
  /**
   * A sink for one name. What it receives must not be listed before `commit`, never be listed after `discard`, and
   * never take the place of something that is there.
   */
  put(name: string): SnapshotSink;
  /** The bytes under a name, from the beginning. */
  read(name: string): AsyncIterable<Uint8Array>;
  /** Removes a name; one that is not there is no error. */
  delete(name: string): Promise<void>;
  /** Removes what puts that never ended have left behind, when it is that old. Gives their names. */
  sweep?(olderThanMs: number): Promise<readonly string[]>;
  /** Returns whether the storage forbids deleting a name now, as Object Lock does. `pruneBackups` leaves it for later. */
  isRetained?(name: string): Promise<boolean>;
}

export function isStoredName(name: string): boolean {
  return typeof name === 'string' && /^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(name);
}

/** Returns a name, after checking that it cannot lead out of its store. */
export function checkStoredName(name: string): string {
  if (!isStoredName(name)) throw new InvalidInputError('name', `"${name}" is no name of a backup`);
  return name;
}
