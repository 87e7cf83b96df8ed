/** Plans what remains after a restore. The same list is either executed or printed as `nextSteps`. */

import type { ExternalState } from './external-state.ts';
import { changesSeal, lacksUnsealKeyCopy, type RestoredShares } from './key-change.ts';
import type { ReplacedKeys } from './replaced-keys.ts';
import type { RestoredNode } from './restore-report.ts';
import type { RoleChanges } from './role-changes.ts';

/** What a restore has left behind. Nodes are named by their addresses. */
export interface RestoreResult {
  /** The client's nodes, without those that are known not to be raft members. */
  readonly nodes: readonly RestoredNode[];
  readonly leader: string;
  /** Whether too few nodes are unsealed to elect a leader. */
  readonly isSealed: boolean;
  /** The nodes that were unavailable before the upload, and were not seen to receive the snapshot. */
  readonly absent: readonly string[];
  /** The client's nodes that have yet to join. */
  readonly unjoined: readonly string[];
  readonly voterCount: number;
  readonly nonVoters: readonly string[];
  /** The advice for OpenBao standbys that the client has no address of. */
  readonly unlisted: readonly string[];
  readonly roles: RoleChanges;
  readonly external: readonly ExternalState[];
  readonly shares: RestoredShares;
  readonly replaced: ReplacedKeys;
  readonly isOpenBao: boolean;
  /** Whether the snapshot was taken on other servers. */
  readonly hasOtherServers: boolean;
  /** Whether the caller passed `restart`. */
  readonly canRestart: boolean;
}

export interface RestartStep {
  readonly do: 'restart';
  /** The nodes in the order of their restarts. */
  readonly nodes: readonly string[];
  /** What the nodes have to reload: their caches, their keys too, or even their seal. */
  readonly reload: 'caches' | 'keys' | 'seal';
  readonly lockedOut: readonly string[];
  readonly costsQuorum: boolean;
  /** Set once other nodes have been restarted. */
  readonly hasBegun?: boolean;
}

export type FollowUp =
  | ({ readonly do: 'reconcile' } & ExternalState)
  | { readonly do: 'set-role'; readonly ids: readonly string[]; readonly voter: boolean }
  | { readonly do: 'confirm-restart'; readonly nodes: readonly string[] }
  | { readonly do: 'unseal-namespaces' };

export type RestoreStep =
  | RestartStep
  | FollowUp
  | { readonly do: 'unseal' | 'check-logs' | 'add'; readonly nodes: readonly string[] }
  | { readonly do: 'bring-back' | 'replace'; readonly node: RestoredNode }
  | {
      readonly do:
        | 'check-outcome'
        | 'isolate'
        | 'seal-namespaces'
        | 'configure-seal'
        | 'review-shares'
        | 'restart-unlisted'
        | 'log-in'
        | 'rejoin-removed'
        | 'verify'
        | 'check-data';
    };

export function planRestoreSteps(result: RestoreResult): RestoreStep[] {
  const { nodes, isSealed, shares, replaced, unjoined, canRestart } = result;
  const otherSeal = needsOtherSeal(result);
  const lockedOut = nodes.filter(node => isLockedOut(node, result));
  const kept = nodes.filter(node => !lockedOut.includes(node));
  const restart = planRestart(result, kept);
  const restartsAll = restart.reload !== 'caches';
  const onlyUnseal = isSealed && !otherSeal && !canRestart;
  const bringBack = kept
    .filter(({ state, stale }) => (state === 'sealed' ? !isSealed && !otherSeal : state === 'away' && !stale))
    .map((node): RestoreStep => ({ do: 'bring-back', node }));
  const { demoted, promoted } = result.roles;
  const setRoles = [
    ...when(demoted.length > 0, { do: 'set-role', ids: demoted, voter: true }),
    ...when(promoted.length > 0, { do: 'set-role', ids: promoted, voter: false }),
  ];
  const reviewShares = when(shares.valid !== 'same', { do: 'review-shares' });
  const needsNewConfiguration = changesSeal(shares) || (shares.mark && shares.mark.seal !== 'shamir');
  // A standby seals itself only once it has the snapshot, whereas the leader also does if it cannot store it.
  const hasReachedStandby = nodes.some(
    ({ address, state }) => state === 'sealed' && address !== result.leader,
  );
  return [
    // The other steps assume that the snapshot is in place.
    ...when(isSealed && !hasReachedStandby, { do: 'check-outcome' }),
    ...when(otherSeal || result.hasOtherServers, { do: 'isolate' }),
    ...when(replaced.namespaces && !onlyUnseal, { do: 'seal-namespaces' }),
    // A demoted voter is one less to spare, but a change of roles needs a leader.
    ...when(!isSealed, ...setRoles),
    ...when(otherSeal && !canRestart && needsNewConfiguration, { do: 'configure-seal' }),
    ...when(onlyUnseal, { do: 'unseal', nodes: addressesOf(kept) }, { do: 'check-data' }),
    // A working node is restarted only when the absent ones are back, and the shares are proven.
    ...when(!otherSeal, ...bringBack, ...reviewShares),
    ...when(restart.nodes.length > 0, restart),
    ...when(!restartsAll && !isSealed && result.unlisted.length > 0, { do: 'restart-unlisted' }),
    ...when(otherSeal, ...bringBack, { do: 'log-in' }, ...when(nodes.length > 1, { do: 'rejoin-removed' })),
    ...when(replaced.raftTls || canRestart, { do: 'verify' }),
    ...when(isSealed && canRestart, { do: 'check-data' }),
    ...when(isSealed, ...setRoles),
    // A node that joins gets the raft TLS key from the leader's storage, so the others must have loaded that key.
    ...lockedOut.map((node): RestoreStep => ({ do: 'replace', node })),
    ...when(unjoined.length > 0, { do: 'add', nodes: unjoined }),
    // A restart seals such a namespace, and so does a server with auto-unseal that has to reload its root keyring.
    ...when(replaced.hasNamespaceSeals, { do: 'unseal-namespaces' }),
    ...when(otherSeal, ...reviewShares),
    ...result.external.map((state): RestoreStep => ({ do: 'reconcile', ...state })),
  ];
}

/** Every node needs a restart, unless the restore is known to leave the keys in their memory valid. */
export function needsRestart({ shares, replaced }: RestoreResult): boolean {
  return replaced.raftTls || replaced.namespaces || changesSeal(shares) || lacksUnsealKeyCopy(shares);
}

/** Returns whether the data needs other unseal keys or another seal than the nodes have loaded. */
export function needsOtherSeal({ isSealed, shares }: Pick<RestoreResult, 'isSealed' | 'shares'>): boolean {
  // With the wrong seal, nodes can go on serving secrets.
  return isSealed ? shares.valid !== 'same' || shares.mark?.seal !== 'shamir' : changesSeal(shares);
}

function planRestart(result: RestoreResult, kept: readonly RestoredNode[]): RestartStep {
  const { leader, isSealed, voterCount, nonVoters, canRestart } = result;
  const reload = whatToReload(result, kept);
  // The proven shares may not unseal a node that has missed the snapshot.
  const running = canRestart ? kept.filter(node => !hasMissed(node, result)) : kept;
  // In a sealed cluster, the nodes that are known to have the snapshot must win the election.
  const isLast = ({ address, state }: RestoredNode): number =>
    Number(isSealed && (canRestart || reload === 'seal') ? state !== 'sealed' : address === leader);
  const nodes = addressesOf(
    running
      .filter(({ stale }) => stale || reload !== 'caches')
      .sort((one, other) => isLast(one) - isLast(other)),
  );
  const missing = (among: readonly RestoredNode[]): string[] =>
    addressesOf(result.nodes.filter(node => !among.includes(node)));
  const votes = (address: string): boolean => !nonVoters.includes(address);
  const remaining = voterCount - missing(running).filter(votes).length - 1;
  return {
    do: 'restart',
    nodes,
    reload,
    lockedOut: missing(kept),
    costsQuorum: nodes.some(votes) && remaining * 2 <= voterCount,
  };
}

function whatToReload(result: RestoreResult, kept: readonly RestoredNode[]): RestartStep['reload'] {
  if (needsOtherSeal(result)) return 'seal';
  // After an interrupted restore, equal records do not prove that the nodes have loaded them.
  if (result.canRestart) return 'keys';
  // Unsealing loads every key from storage, as a restart does.
  return needsRestart(result) && kept.some(({ state }) => state !== 'sealed') ? 'keys' : 'caches';
}

/** Without a leader, nothing shows whether an unsealed node has the snapshot. */
function hasMissed({ address, state, stale }: RestoredNode, { absent, isSealed }: RestoreResult): boolean {
  return absent.includes(address) || (state === 'away' && !stale && !isSealed);
}

/**
 * A node that lacks the restored raft TLS key cannot receive the snapshot that contains it. The cluster had a leader,
 * so if half of the nodes seemed absent, some were only unreachable for this client, and the quorum needs them.
 */
function isLockedOut({ address }: RestoredNode, { nodes, absent, replaced }: RestoreResult): boolean {
  return replaced.raftTls && absent.includes(address) && absent.length * 2 < nodes.length;
}

function when(condition: boolean | undefined, ...steps: RestoreStep[]): RestoreStep[] {
  return condition ? steps : [];
}

export function addressesOf(nodes: readonly { readonly address: string }[]): string[] {
  return nodes.map(({ address }) => address);
}
