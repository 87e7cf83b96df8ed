import { VaultError } from '../../core/errors.ts';
import { compareShares, describeMark, type KeyMark } from '../../seal/marks/key-mark.ts';

export interface RestoredShares {
  /**
   * `same`: as before. `snapshot`: those of the snapshot's time, which are other ones. `unknown`: those of the snapshot's
   * time, which could not be compared; for example, the token may not read a snapshot.
   */
  readonly valid: 'same' | 'snapshot' | 'unknown';
  /** Of the snapshot, and so of the cluster from now on. */
  readonly mark: KeyMark | undefined;
  /** Of the cluster before the restore. */
  readonly previousMark: KeyMark | undefined;
}

/**
 * Returns which key shares will count once the server has accepted the snapshot.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if unseal shares or the seal would change without `force`. Other
 * recovery shares are only reported: the KMS key still opens the data, and a new cluster always has other ones.
 */
export function checkKeyChange(
  mark: KeyMark | undefined,
  previousMark: KeyMark | undefined,
  force: boolean,
): RestoredShares {
  const compared = compareShares(mark, previousMark);
  const valid = compared === 'different' ? 'snapshot' : compared;
  const shares = { valid, mark, previousMark } as const;
  if (force) return shares;
  const changesUnsealShares = valid === 'snapshot' && mark?.seal === 'shamir';
  if (mark !== undefined && previousMark !== undefined && (changesUnsealShares || changesSeal(shares)))
    throw needsForce(mark, previousMark);
  // With a Shamir seal, the server accepts only what its present key opens. Generations that leave a doubt
  // overrule that: after a migration back to Shamir, servers check with the key from before the first migration.
  const areMarked = mark?.generation !== undefined && previousMark?.generation !== undefined;
  return previousMark?.seal === 'shamir' && !areMarked ? { ...shares, valid: 'same' } : shares;
}

export function changesSeal({ mark, previousMark }: RestoredShares): boolean {
  return mark !== undefined && previousMark !== undefined && mark.seal !== previousMark.seal;
}

/** What a person must know about the key shares afterwards. Empty when they stay the same. */
export function shareSteps({ valid, mark, previousMark }: RestoredShares): string[] {
  if (valid === 'same') return [];
  const doubt = valid === 'unknown' ? ', and it is unknown whether they are the same as before' : '';
  return [
    `the key shares of the snapshot's time${inBrackets(mark)} count now${doubt}. Prove them with rehearseShares before you restart a node that works. Tokens and logins are those of that time too`,
    ...(lacksUnsealKeyCopy(mark)
      ? [
          'restart every node that stayed unsealed, one at a time, before any backup, join or root key rotation: until then it uses the unseal key from before the restore',
        ]
      : []),
    `keep the shares from before the restore${inBrackets(previousMark)}: backups of their time need them, and so may a node that missed the restore`,
    'if a holder has left or a share was exposed since the snapshot, that share works again: run rekeyCluster',
  ];
}

/** Running nodes take a restored unseal key from `core/shamir-kek`. A cluster that began with auto-unseal has none. */
function lacksUnsealKeyCopy(mark: KeyMark | undefined): boolean {
  return mark?.seal === 'shamir' && /^0+-/.test(mark.generation ?? '');
}

/** Names the seal that opens a snapshot, with the key of its KMS. */
export function describeSeal({ seal, sealKey }: KeyMark): string {
  return `the seal "${seal}"${sealKey === undefined ? '' : ` (key ${sealKey})`}`;
}

function needsForce(mark: KeyMark, present: KeyMark): VaultError {
  return new VaultError(
    'RESTORE_NOT_APPLIED',
    `restoreSnapshot: the snapshot was made under ${mark.seal === present.seal ? 'other unseal keys' : 'another seal'} than this cluster has now; nothing was changed. ` +
      `It needs ${describeSeal(mark)} and ${describeMark(mark)}; the cluster has ${describeSeal(present)} and ${describeMark(present)}. ` +
      'Make sure that you have what it needs, take a backup, then set "force". Afterwards the shares of the snapshot\'s time count, also those of holders who have left',
  );
}

function inBrackets(mark: KeyMark | undefined): string {
  return mark === undefined ? '' : ` (${describeMark(mark)})`;
}
