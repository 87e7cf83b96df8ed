import { VaultError } from '../../core/errors.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { ApplyStatus } from './apply-watcher.ts';
import { changesSeal, describeSeal, type RestoredShares } from './key-change.ts';
import type { ApplyOutcome } from './until-applied.ts';

const where = 'restoreSnapshot';

/**
 * The state of one node after a restore.
 * - `applied`: it has the restored data.
 * - `sealed`: it was sealed or restarted during the restore.
 * - `away`: it was sealed or unreachable before the restore, has become unreachable, or is still behind.
 *
 * Nodes that are `sealed` or `away` get the data from the leader when they are unsealed.
 */
export interface RestoredNode {
  readonly address: string;
  readonly state: 'applied' | 'sealed' | 'away';
  /**
   * Set on an OpenBao standby that has the data, but serves policies and mounts from before the restore until
   * it is restarted. Its `state` is `away`, as for any node that is behind.
   */
  readonly stale?: true;
}

export interface RestoreReport {
  /**
   * `restart-needed` means that nodes have sealed themselves or are stale, or that the data needs a different
   * seal. Follow `nextSteps` in that case.
   */
  readonly state: 'applied' | 'restart-needed';
  readonly leader: string;
  readonly snapshot: Pick<GoodSnapshot, 'sha256' | 'archiveBytes' | 'meta' | 'sealedSums'>;
  readonly nodes: readonly RestoredNode[];
  /** Which key shares are valid after the restore. */
  readonly shares?: RestoredShares;
  /** The differences between the snapshot and the cluster that were known before the upload. */
  readonly differences?: readonly ('shares' | 'seal' | 'version' | 'product')[];
  /** What the operator has to do next, in order. It is empty if nothing is left to do. */
  readonly nextSteps: readonly string[];
}

export function stateOf(
  node: string,
  available: readonly string[],
  outcome: ApplyOutcome,
  { applied, sealed, unresponsive }: ApplyStatus,
): RestoredNode['state'] {
  if (applied.includes(node)) return 'applied';
  if (!available.includes(node) || unresponsive.includes(node)) return 'away';
  if (sealed.includes(node)) return 'sealed';
  // If the outcome is unknown, the caller's probe runs next and checks every node that is reported as
  // applied.
  return outcome === 'unknown' ? 'applied' : 'away';
}

export function nextStepOf(
  { address, state, stale }: RestoredNode,
  { valid, mark }: RestoredShares,
  isOpenBao: boolean,
): string[] {
  if (state === 'applied' || stale) return [];
  if (valid !== 'same' && mark?.seal === 'shamir') {
    return [
      state === 'sealed'
        ? `${address} is sealed: restart it, and unseal it with the key shares of the snapshot's time`
        : `${address} may have missed the restore: unseal it with the key shares that it had before. Once it has caught up, or has sealed itself again, restart it and use those of the snapshot's time`,
    ];
  }
  // A node that missed the restore loads its old keyring and mounts when it is unsealed, before it receives the snapshot.
  const restart = `, then restart it: it keeps the ${isOpenBao ? 'policies and mounts' : 'encryption keys'} that it loaded before that`;
  return [
    state === 'sealed'
      ? `${address} was sealed or restarted meanwhile: unseal it, and check that it catches up with the others${restart}`
      : `${address} was sealed or unreachable: when it is up and unsealed, check that it catches up with the others${restart}`,
  ];
}

/** Returns the error for a snapshot that the server accepted, but that no leader was seen to have applied. */
export function unconfirmedRestoreError(
  outcome: 'lost' | 'unknown',
  uploadedTo: string,
  { leader }: ApplyStatus,
): VaultError {
  if (outcome === 'lost')
    return new VaultError(
      'RESTORE_NOT_APPLIED',
      `${where}: ${uploadedTo} accepted the snapshot and became unreachable before the others had it. ${leader?.address} leads now, with the data from before; run this again`,
    );
  const change =
    leader?.address === uploadedTo ? '' : ` and became unreachable, and ${leader?.address} leads now`;
  return new VaultError(
    'NOT_CONVERGED',
    `${where}: ${uploadedTo} accepted the snapshot${change}. It is unknown whether the snapshot was applied, ` +
      'since this token may not write to its cubbyhole: check the data, or pass a "probe"',
  );
}

/**
 * Returns the steps for nodes that sealed themselves although the key shares are the same. They need no
 * restart.
 */
export function unsealSteps(nodes: readonly RestoredNode[]): string[] {
  return [
    `unseal ${nodes.map(({ address }) => address).join(', ')} with the same key shares as before: servers seal themselves when they lack the encryption key of a snapshot, as after a keyring rotation`,
    'check the data: a server that could not apply the snapshot seals itself too, and then its log says why',
  ];
}

export function restartSteps(nodes: readonly RestoredNode[], shares: RestoredShares): string[] {
  const { mark } = shares;
  const isAutoUnseal = mark !== undefined && mark.seal !== 'shamir';
  const steps = [
    'if the snapshot is of another cluster that still runs, cut the network between the two: standbys would forward ' +
      'requests to it, and Vault nodes would mark themselves as removed',
  ];
  if (mark !== undefined && (isAutoUnseal || changesSeal(shares)))
    steps.push(
      `configure ${describeSeal(mark)} on every node, as when the snapshot was taken${isAutoUnseal ? '' : ': take the seal stanza out'}. Keep any KMS key that other backups need`,
    );
  const restart = `restart every node (${nodes.map(({ address }) => address).join(', ')})`;
  if (isAutoUnseal) steps.push(`${restart}: each unseals itself if it reaches that key`);
  else
    steps.push(
      `${restart}: until then each rejects every key share, even the right ones`,
      "unseal each with the key shares that the snapshot's cluster had when it was taken",
    );
  for (const { address } of nodes.filter(({ state, stale }) => state === 'away' && !stale))
    steps.push(
      `${address} may have missed the restore: it then needs the seal and the key shares that it had before, until it has caught up`,
    );
  steps.push("log in with a token or a login of the snapshot's cluster");
  if (nodes.length > 1)
    steps.push(
      'if a node reports that it was removed, wait until another one leads; then move its data directory aside, and join it again',
    );
  return steps;
}
