import { InvalidInputError } from '../core/errors.ts';

/** A rekey and a seal migration accept the `backup` of an upgrade only if it asks for none. */
export function rejectBackup(backup: unknown): void {
  if (backup !== undefined && backup !== false)
    throw new InvalidInputError('plan.backup', 'can only be false; call takeBackup before this procedure');
}
