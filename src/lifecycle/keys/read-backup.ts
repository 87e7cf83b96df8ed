import { withUnfinished } from '../../cluster/interrupted.ts';
import { checkMethods } from '../../core/check-methods.ts';
import { isVaultError } from '../../core/errors.ts';
import type { BackupStep } from '../../seal/backup-step.ts';
import type { BackupStore } from '../backups/backup-store.ts';
import { takeKeptBackup } from '../backups/kept-backup.ts';

/** Checks the `backup` of a plan, and returns the step that takes it. */
export function readBackup(store: BackupStore | false | undefined, before: string): BackupStep {
  if (store === undefined || store === false) return store;
  checkMethods('backup', store, ['list', 'put', 'read'], 'a store, such as backupFolder(path), or false');
  return async (vault, call, mayBeResumed) => {
    try {
      if (mayBeResumed && (await store.list()).some(name => name.startsWith(`before-${before}.`)))
        return undefined;
      return (await takeKeptBackup({ vault, store, before, call })).snapshot;
    } catch (error) {
      if (isVaultError(error, 'ABORTED')) throw error;
      throw withUnfinished(error, 'The backup failed. If you have a recent one, set "backup" to false');
    }
  };
}
