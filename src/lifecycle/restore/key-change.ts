import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import {
  compareKeyGenerations,
  describeKeyGeneration,
  describeSeal,
  type KeyMark,
} from '../../seal/key-generation/key-mark.ts';
import { describePendingMigration } from '../../seal/pending-migration.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';

/** Ends all advice to use `force`, because that also turns off the only check of whose snapshot it is. */
export const forceWarning: string =
  'The snapshot may be another cluster\'s, which "force" accepts too, so first check that you have the right snapshot and the right address';

export interface RestoredShares {
  /**
   * Which key shares are valid after the restore.
   * - `same`: the same shares as before.
   * - `snapshot`: the shares from when the snapshot was taken, which are different ones.
   * - `unknown`: the shares from when the snapshot was taken, which could not be compared with the previous
   *   ones, for example because the token may not read a snapshot.
   *
   * Shares cannot be compared across a seal migration or a new version of the KMS key either.
   */
  readonly valid: 'same' | 'snapshot' | 'unknown';
  /** The seal and key generation of the snapshot, and therefore of the restored cluster. */
  readonly mark: KeyMark | undefined;
  /** The seal and key generation of the cluster before the restore. */
  readonly previousMark: KeyMark | undefined;
}

/**
 * Returns which key shares will be valid once the server has accepted the snapshot.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if the unseal shares or the seal would change without
 *   `force`. Different recovery shares are only reported, because the KMS key still decrypts the data, and a
 *   new cluster always has different ones.
 */
export function checkKeyChange(
  mark: KeyMark | undefined,
  previousMark: KeyMark | undefined,
  force: boolean,
): RestoredShares {
  const compared = compareKeyGenerations(mark, previousMark);
  const valid = compared === 'different' ? 'snapshot' : compared;
  const shares = { valid, mark, previousMark } as const;
  if (force) return shares;
  const changesUnsealShares = valid === 'snapshot' && mark?.seal === 'shamir';
  if (mark !== undefined && previousMark !== undefined && (changesUnsealShares || changesSeal(shares)))
    throw forceRequiredError(mark, previousMark);
  // With a Shamir seal, the server accepts only a snapshot that its current unseal key decrypts, which shows
  // that the shares are the same. If both key generations are known, their comparison takes precedence: after
  // a migration back to Shamir, servers check with the key from before the first migration.
  const hasGenerations = mark?.generation !== undefined && previousMark?.generation !== undefined;
  return previousMark?.seal === 'shamir' && !hasGenerations ? { ...shares, valid: 'same' } : shares;
}

/** Rejects a restore whose shares an election would replace, or whose restarts would finish a seal migration. */
export async function expectNoMigration(
  vault: VaultClient,
  { valid, previousMark }: RestoredShares,
  { restart, signal }: RestoreSnapshotOptions,
): Promise<void> {
  if (valid === 'same' && restart === undefined) return;
  const problem = await describePendingMigration(vault, previousMark?.seal, { signal });
  if (problem === undefined) return;
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: ${problem}; nothing was changed. Restart each of these nodes without the new "seal" block and unseal it, one at a time, which needs no KMS. Then run this again`,
  );
}

export function changesSeal({ mark, previousMark }: RestoredShares): boolean {
  return mark !== undefined && previousMark !== undefined && mark.seal !== previousMark.seal;
}

/** Returns the next steps for key shares that may have changed. With `restart`, unseal shares were proven before the upload. */
export function shareSteps({ valid, mark, previousMark }: RestoredShares, canRestart: boolean): string[] {
  // Recovery shares play no part in a restart, and decrypt no backup.
  const isRecovery = (one: KeyMark | undefined): boolean => one !== undefined && one.seal !== 'shamir';
  const rehearse = `Prove them with rehearseShares${canRestart || isRecovery(mark) ? '' : ' before you restart a node that works'}. `;
  const use = isRecovery(previousMark)
    ? 'they are valid again if you restore a backup of their time'
    : 'backups that were taken with them need them, and so may a node that missed the restore';
  const caveat = valid === 'unknown' ? ', and it is unknown whether they are the same as before' : '';
  const unsealer =
    mark?.seal === 'shamir' ? 'Give them to whatever unseals nodes, such as keepUnsealed. ' : '';
  return [
    `the key shares of the snapshot's time${inParentheses(mark)} are valid now${caveat}. ${canRestart && mark?.seal === 'shamir' ? '' : rehearse}${unsealer}Tokens and logins are those of that time too`,
    `keep the shares from before the restore${inParentheses(previousMark)}: ${use}`,
    'if a holder has left or a share was exposed since the snapshot, that share works again: run rekeyCluster',
  ];
}

/** Running nodes take a restored unseal key from `core/shamir-kek`. A cluster that began with auto-unseal has none. */
export function lacksUnsealKeyCopy({ valid, mark }: RestoredShares): boolean {
  return valid !== 'same' && mark?.seal === 'shamir' && /^0+-/.test(mark.generation ?? '');
}

function forceRequiredError(mark: KeyMark, current: KeyMark): VaultError {
  return new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: the snapshot was taken under ${mark.seal === current.seal ? 'other unseal keys' : 'another seal'} than this cluster has now; nothing was changed. ` +
      `It needs ${describeSeal(mark)} and ${describeKeyGeneration(mark)}; the cluster has ${describeSeal(current)} and ${describeKeyGeneration(current)}. ` +
      'Make sure that you have what it needs, take a backup, then set "force". Afterwards the shares of the snapshot\'s time are valid, including those of holders who have left. ' +
      forceWarning,
  );
}

function inParentheses(mark: KeyMark | undefined): string {
  return mark === undefined ? '' : ` (${describeKeyGeneration(mark)})`;
}
