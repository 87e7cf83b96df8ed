import {
  changesSeal,
  describeSeal,
  lacksUnsealKeyCopy,
  type RestoredShares,
  shareSteps,
} from './key-change.ts';
import type { ReplacedKeys } from './replaced-keys.ts';
import type { RestoredNode } from './restore-report.ts';
import { staleReason, staleSteps } from './stale-standbys.ts';

/** What a restore has left behind. */
export interface RestoreResult {
  readonly nodes: readonly RestoredNode[];
  /** The nodes that were unreachable or sealed before the upload, and were not seen to receive the snapshot. */
  readonly absent: readonly string[];
  readonly shares: RestoredShares;
  readonly replaced: ReplacedKeys;
  readonly isOpenBao: boolean;
}

const replaceIt =
  'replace it: stop it, call removeNode, and call addNode when it runs with an empty data directory';

const checkStep =
  'wait for a leader, and check that the raft_applied_index in sys/leader of every node reaches that of the leader. ' +
  `A node that stays behind is locked out, although it reports itself as healthy, so ${replaceIt}`;

const sealNamespacesStep =
  'seal every namespace that has its own seal now, unless it is sealed: what is written to it before the restarts can be lost';

/** A restart seals such a namespace, and so does a server with auto-unseal that has to reload its root keyring. */
const unsealNamespacesStep =
  'unseal every namespace that has its own seal and is sealed, with the key shares that it had when the snapshot was taken';

function restartStep(result: RestoreResult): string {
  const lockedOut = result.absent.filter(address => isLockedOut(address, result));
  return (
    'restart every node, the standbys first and the leader last, and unseal each before you go on to the next. ' +
    'Do not wait for it to catch up, since it may be locked out until the others have been restarted. ' +
    (lockedOut.length > 0 ? `Leave out ${lockedOut.join(', ')}, which must stay stopped. ` : '') +
    'Do this before any backup, join or root key rotation: running nodes can keep keys from before a restore in memory'
  );
}

/** Every node needs a restart, unless the restore is known to leave the keys in their memory valid. */
export function needsRestart({ shares, replaced }: RestoreResult): boolean {
  return replaced.raftTls || replaced.namespaces || changesSeal(shares) || lacksUnsealKeyCopy(shares);
}

/**
 * Returns the steps for a cluster that has a leader.
 *
 * @param unlisted - The steps for OpenBao standbys that the client has no address of.
 */
export function runningClusterSteps(result: RestoreResult, unlisted: readonly string[]): string[] {
  const { nodes, shares, replaced } = result;
  // With the wrong seal, nodes serve secrets but respond to `sys/seal-status` with 500.
  if (changesSeal(shares)) return otherSealSteps(result);
  const stale = nodes.filter(node => node.stale).map(({ address }) => address);
  const reason = stale.length + unlisted.length > 0 ? `, and ${staleReason}` : '';
  // The restarts come after the other steps, because they need the absent nodes back and the shares proven.
  const restarts = needsRestart(result)
    ? [restartStep(result) + reason, ...stepsAfterRestart(result)]
    : [...staleSteps(stale), ...unlisted, ...(replaced.hasNamespaceSeals ? [unsealNamespacesStep] : [])];
  return [
    ...(replaced.namespaces ? [sealNamespacesStep] : []),
    ...nodes.flatMap(node => nodeSteps(node, result)),
    ...shareSteps(shares),
    ...restarts,
  ];
}

/** Returns the steps for nodes that sealed themselves although the key shares are the same. */
export function sealedClusterSteps(result: RestoreResult): string[] {
  const { nodes, shares, replaced } = result;
  const toUnseal = nodes.filter(({ address }) => !isLockedOut(address, result));
  return [
    `unseal ${toUnseal.map(({ address }) => address).join(', ')} with the same key shares as before: servers seal themselves when they lack the encryption key of a snapshot, as after a keyring rotation`,
    'check the data: a server that could not apply the snapshot seals itself too, and then its log says why',
    ...nodes.filter(({ state }) => state !== 'sealed').flatMap(node => nodeSteps(node, result)),
    ...shareSteps(shares),
    // Unsealing loads every key from storage, as a restart does.
    ...(needsRestart(result) && toUnseal.some(({ state }) => state !== 'sealed')
      ? [restartStep(result)]
      : []),
    ...(needsRestart(result) || replaced.hasNamespaceSeals ? stepsAfterRestart(result) : []),
  ];
}

/** Returns the steps for a cluster whose data needs other unseal keys or another seal than its nodes have loaded. */
export function otherSealSteps(result: RestoreResult): string[] {
  const { nodes, shares, replaced } = result;
  const { mark } = shares;
  const isAutoUnseal = mark !== undefined && mark.seal !== 'shamir';
  const steps = [
    ...(replaced.namespaces ? [sealNamespacesStep] : []),
    'if the snapshot is of another cluster that still runs, cut the network between the two: standbys would forward ' +
      'requests to it, and Vault nodes would mark themselves as removed',
  ];
  if (mark !== undefined && (isAutoUnseal || changesSeal(shares)))
    steps.push(
      `configure ${describeSeal(mark)} on every node, as when the snapshot was taken${isAutoUnseal ? '' : ': take the seal stanza out'}. Keep any KMS key that other backups need`,
    );
  const toRestart = nodes.map(({ address }) => address).filter(address => !isLockedOut(address, result));
  const restart = `restart every node (${toRestart.join(', ')})`;
  if (isAutoUnseal) steps.push(`${restart}: each unseals itself if it reaches that key`);
  else
    steps.push(
      `${restart}: until then each rejects every key share, even the right ones`,
      "unseal each with the key shares that the snapshot's cluster had when it was taken",
    );
  for (const { address, state, stale } of nodes)
    if (state === 'away' && !stale && !isLockedOut(address, result))
      steps.push(
        `${address} may have missed the restore: it then needs the seal and the key shares that it had before${replaced.raftTls ? '' : ', until it has caught up'}`,
      );
  steps.push("log in with a token or a login of the snapshot's cluster");
  if (nodes.length > 1)
    steps.push(
      'if a node reports that it was removed, wait until another one leads; then move its data directory aside, and join it again. ' +
        'If too few are left for a leader, call planRecovery with the removed nodes as "lost"',
    );
  return [...steps, ...stepsAfterRestart(result), ...shareSteps(shares)];
}

/** Replacing a node comes last, because a node that joins gets the raft TLS key from the leader's storage. */
function stepsAfterRestart(result: RestoreResult): string[] {
  const { absent, replaced } = result;
  return [
    ...(replaced.raftTls ? [checkStep] : []),
    ...absent
      .filter(address => isLockedOut(address, result))
      .map(
        address =>
          `${address} was sealed or unreachable during the restore, and the others may reject its raft TLS key for good. ` +
          `Do not unseal it, but ${replaceIt}`,
      ),
    ...(replaced.hasNamespaceSeals ? [unsealNamespacesStep] : []),
  ];
}

/**
 * A node that lacks the restored raft TLS key cannot receive the snapshot that contains it. The cluster had a leader,
 * so if half of the nodes seemed absent, some were only unreachable for this client, and the quorum needs them.
 */
function isLockedOut(address: string, { nodes, absent, replaced }: RestoreResult): boolean {
  return replaced.raftTls && absent.includes(address) && absent.length * 2 < nodes.length;
}

/** Returns what a node needs that is sealed or has missed the restore, before any restart of all nodes. */
function nodeSteps({ address, state, stale }: RestoredNode, result: RestoreResult): string[] {
  if (state === 'applied' || stale || isLockedOut(address, result)) return [];
  const { shares, replaced, isOpenBao } = result;
  const hasOtherShares = shares.valid !== 'same' && shares.mark?.seal === 'shamir';
  if (hasOtherShares && state === 'sealed')
    return [`${address} is sealed: restart it, and unseal it with the key shares of the snapshot's time`];
  if (replaced.raftTls)
    return [
      state === 'sealed'
        ? `${address} was sealed or restarted meanwhile: unseal it`
        : `${address} is sealed, unreachable or behind, and may have missed the restore: start it if it is down`,
    ];
  if (hasOtherShares)
    return [
      `${address} may have missed the restore: unseal it with the key shares that it had before. Once it has caught up, or has sealed itself again, restart it and use those of the snapshot's time`,
    ];
  // A node that missed the restore loads its old keyring and mounts when it is unsealed, before it receives the snapshot.
  const restart = `, then restart it: it keeps the ${isOpenBao ? 'policies and mounts' : 'encryption keys'} that it loaded before that`;
  return [
    state === 'sealed'
      ? `${address} was sealed or restarted meanwhile: unseal it, and check that it catches up with the others${restart}`
      : `${address} was sealed or unreachable: when it is up and unsealed, check that it catches up with the others${restart}`,
  ];
}
