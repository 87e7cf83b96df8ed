import type { VaultClient } from '../client.ts';
import type { CeremonyCall } from '../cluster/active-node.ts';
import { InvalidInputError } from '../core/errors.ts';

/**
 * Takes the backup that precedes a change of keys, and returns its name. A run that may be a resumed one takes none if
 * the store has such a backup. `lifecycle/` makes this from the plan's `backup`, and passes on `false` and `undefined`.
 */
export type BackupStep =
  | ((vault: VaultClient, call: CeremonyCall, mayBeResumed?: boolean) => Promise<string | undefined>)
  | false
  | undefined;

export function expectBackup(backup: BackupStep, change: 'rekey' | 'seal migration'): void {
  if (backup === undefined)
    throw new InvalidInputError(
      'backup',
      `is missing: a server that fails during a ${change} can lose every key, and only a backup repairs that. Pass a store, such as backupFolder(path), or false if you have a recent backup`,
    );
}

export function stepsForBackup(name: string | undefined): string[] {
  return name ? [`No schedule prunes the backup ${name}. Delete it once you have verified a newer one.`] : [];
}
