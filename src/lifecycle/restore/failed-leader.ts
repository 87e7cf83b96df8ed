/** What to say when the leader fails after it has accepted a snapshot. The cause is usually the same on every node. */

import type { ApplyStatus } from './apply-watcher.ts';

export const storageCause: string =
  'A server seals itself if it cannot store a snapshot, most likely because its disk is full';

export function beforeNextRestore(address: string): string {
  return (
    `Before you restore again, find the cause in the log of ${address}, fix it on every node, and make sure that ${address} is running and unsealed ` +
    '(with auto-unseal, a restart unseals it). Otherwise the next leader can fail too, and the cluster can lose its quorum'
  );
}

/**
 * A leader installs a snapshot before it sends it to any follower. If it is deposed in between, its raft log no longer
 * fits that of its successor, and not even another restore repairs that.
 */
function ifRestoredAlone(address: string): string {
  return (
    `If the log of ${address} has "restored user snapshot" for this upload while the cluster has its previous data, it alone has the snapshot, and cannot catch up. ` +
    'In that case, do not start or unseal it with its data, but replace it: stop it, call removeNode, and call addNode when it runs with an empty data directory'
  );
}

/**
 * Returns `undefined` if the node that received the snapshot was not seen to fail.
 *
 * @param wasSealed - Whether any poll found it sealed. An unsealer may have unsealed it since.
 */
export function describeFailedLeader(
  address: string,
  wasSealed: boolean,
  { leader, unresponsive }: ApplyStatus,
): string | undefined {
  const accepted = `${address} accepted the snapshot and`;
  const hasSuccessor = leader !== undefined && leader.address !== address;
  const advice = (hasSuccessor ? `${ifRestoredAlone(address)}. ` : '') + beforeNextRestore(address);
  if (wasSealed) return `${accepted} sealed itself, or was restarted. ${storageCause}. ${advice}`;
  if (!hasSuccessor) return undefined;
  const event = unresponsive.includes(address) ? 'became unreachable' : 'lost the leadership';
  return `${accepted} ${event}. ${advice}`;
}
