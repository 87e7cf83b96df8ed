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
  if (wasSealed)
    return `${accepted} sealed itself, or was restarted. ${storageCause}. ${beforeNextRestore(address)}`;
  if (leader === undefined || leader.address === address) return undefined;
  const event = unresponsive.includes(address) ? 'became unreachable' : 'lost the leadership';
  return `${accepted} ${event}. ${beforeNextRestore(address)}`;
}
