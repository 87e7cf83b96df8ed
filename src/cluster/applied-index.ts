import type { Leader } from '../sys/routes.ts';

/**
 * Returns the raft index up to which a node has applied the log, from its response to `sys/leader`.
 *
 * The active node has applied every write that it acknowledged, so its committed index counts. Its applied index falls back
 * when a write overlaps a snapshot, and in an idle cluster it never recovers.
 */
export function appliedIndexOf({ is_self, raft_committed_index, raft_applied_index }: Leader): bigint {
  return BigInt((is_self ? raft_committed_index : undefined) ?? raft_applied_index ?? 0);
}
