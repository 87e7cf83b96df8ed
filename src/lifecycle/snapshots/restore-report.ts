import type { VaultClient } from '../../client.ts';
import { VaultError } from '../../core/errors.ts';
import type { GoodSnapshot } from '../../raft/archive/verdict.ts';
import type { ApplyView } from './apply-watch.ts';
import type { ApplyOutcome } from './until-applied.ts';

const where = 'restoreSnapshot';

/**
 * `sealed`: it was sealed or restarted during the restore. `away`: it was sealed or did not answer before, or does not
 * answer any more, or is still behind. Both get the data from the leader when they are unsealed.
 */
export interface RestoredNode {
  readonly address: string;
  readonly state: 'applied' | 'sealed' | 'away';
}

export interface RestoreReport {
  /** `restart-needed`: all nodes have sealed themselves and take no keys until they are restarted. */
  readonly state: 'applied' | 'restart-needed';
  readonly leader: string;
  readonly snapshot: Pick<GoodSnapshot, 'sha256' | 'archiveBytes' | 'meta' | 'sealedSums'>;
  readonly nodes: readonly RestoredNode[];
  /** What a person has to do now, in order. Empty when nothing is left. */
  readonly nextSteps: readonly string[];
}

export function stateOf(
  node: string,
  there: readonly string[],
  outcome: ApplyOutcome,
  { applied, sealed, silent }: ApplyView,
): RestoredNode['state'] {
  if (applied.includes(node)) return 'applied';
  if (!there.includes(node) || silent.includes(node)) return 'away';
  if (sealed.includes(node)) return 'sealed';
  // Only the probe can tell then, and it is asked next.
  return outcome === 'unknown' ? 'applied' : 'away';
}

export function nextStepOf({ address, state }: RestoredNode): string[] {
  if (state === 'applied') return [];
  return [
    state === 'sealed'
      ? `${address} was sealed or restarted meanwhile: unseal it, and see that it catches up with the others`
      : `${address} was sealed or away: when it is up and unsealed, see that it catches up with the others`,
  ];
}

export function notApplied(
  outcome: Exclude<ApplyOutcome, 'applied'>,
  uploadedTo: string,
  { leader }: ApplyView,
): VaultError {
  const change = leader?.address === uploadedTo ? '' : ` and went away, and ${leader?.address} leads now`;
  const problem = {
    sealed:
      `${uploadedTo} sealed itself while it applied the snapshot; restart it and unseal it with the keys of the snapshot's time. ` +
      'If it has the data from before then, run this again',
    lost: `${uploadedTo} took the snapshot and went away before the others had it. ${leader?.address} leads now, with the data from before; run this again`,
    unknown:
      `${uploadedTo} took the snapshot${change}. Whether it has the snapshot cannot be told, ` +
      'since this token may not write to its cubbyhole: look at the data, or give a "probe"',
  }[outcome];
  return new VaultError('RESTORE_NOT_APPLIED', `${where}: ${problem}`);
}

export function afterForce(vault: VaultClient): string[] {
  const several = vault.nodes.length > 1;
  return [
    'see that no node can reach the cluster that the snapshot is of, if that still runs: standbys would forward ' +
      'requests to it, and Vault nodes that call on it hear that they are no members there and shut for good',
    `restart every node (${vault.nodes.join(', ')}): until then each refuses every key share, the right ones too`,
    "unseal each with the key shares that the snapshot's cluster had when it was taken; those that this cluster had until now are worthless",
    "log in with a token or a login of the snapshot's cluster",
    ...(several
      ? [
          'a node that says "removed" of itself all the same must have its data directory wiped and join again',
        ]
      : []),
  ];
}
