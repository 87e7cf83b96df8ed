import type { FakeNode } from './world.ts';

/**
 * The last write that a node has applied. A standby lacks the newest change until the next write or heartbeat. It
 * lacks more if it is partitioned, or if a test makes it lag.
 */
export function appliedWrite(node: FakeNode): number {
  const { group, state, world } = node;
  if (group === undefined) return 0;
  const { store, changes } = group;
  if (group.state.activeId === node.id) return store.writes;
  const now = world.clock.now();
  if (state.appliedAt === undefined) {
    const { newest } = changes;
    const isReplicating =
      newest !== undefined && !newest.known && now - newest.atMs < world.timing.standbyLagMs;
    return isReplicating && newest.by !== node.id ? newest.from : store.writes;
  }
  if (!state.fed) return state.appliedAt;
  const byCount = state.lag > 0 ? changes.endedBy(store.writes - state.lag) : store.writes;
  const byTime = state.lagMs > 0 ? changes.lastWriteAt(now - state.lagMs) : store.writes;
  state.appliedAt = Math.max(state.appliedAt, Math.min(byCount, byTime));
  return state.appliedAt;
}

/** The raft index of a node. It grows with every write and every election, up to the first write that the node lacks. */
export function raftIndex(node: FakeNode): number {
  const write = appliedWrite(node);
  return write + (node.group?.changes.termAfter(write) ?? node.group?.state.term ?? 0);
}

/** Whether a node gets the leader's writes, with at most a lag that autopilot tolerates. */
export function isFollowing({ group, state: { fed, lag } }: FakeNode): boolean {
  return fed && group !== undefined && lag <= group.autopilot().max_trailing_logs;
}
