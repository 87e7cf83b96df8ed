import { awaitsPromotion } from '../../cluster/awaits-promotion.ts';
import { followsLeader, type Position } from '../../cluster/follows-leader.ts';
import type { AutopilotState } from '../../raft/routes.ts';

/** A node that returns waits up to ten seconds for its entries, and its index stands still while it loads a snapshot. */
const maxStallMs = 120_000;

/** Finds the members that get no raft entries. While they send heartbeats, autopilot calls them healthy. */
export class StalledMembers {
  /** Where each member was first seen behind, and since when the leader has been further than it was then. */
  #behind = new Map<string, Position & { readonly sinceMs?: number }>();
  /** The members of the previous state. */
  #known: readonly string[] | undefined;
  /** The non-voters that were added during the watch, and have not caught up yet. */
  joining: readonly string[] = [];

  /** Returns the IDs of the members whose index has stood still for minutes after the leader's grew. */
  record(state: AutopilotState, nowMs: number): readonly string[] {
    const { servers, voters, leader } = state;
    const leaderIndex = BigInt(servers[leader]?.last_index ?? 0);
    const earlier = this.#behind;
    this.#behind = new Map();
    const ids = Object.keys(servers);
    const isNew = (id: string): boolean => this.joining.includes(id) || this.#known?.includes(id) === false;
    this.joining = ids.filter(id => !voters.includes(id) && isNew(id) && !servers[id]?.healthy);
    this.#known = ids;
    for (const id of ids) {
      const now = { index: BigInt(servers[id]?.last_index ?? 0), leaderIndex };
      if (now.index >= leaderIndex || awaitsPromotion(state, id)) continue;
      // A server that has not reported to this leader yet has index 0.
      if (now.index === 0n && (voters.includes(id) || this.joining.includes(id))) continue;
      // An unhealthy voter is reported as lost. For a non-voter, this is the only report.
      if (voters.includes(id) && !servers[id]?.healthy) continue;
      const before = earlier.get(id);
      const isWaiting =
        before !== undefined && leaderIndex > before.leaderIndex && !followsLeader(before, now);
      this.#behind.set(id, isWaiting ? { sinceMs: nowMs, ...before } : now);
    }
    return [...this.#behind].flatMap(([id, { sinceMs = nowMs }]) => (nowMs - sinceMs > maxStallMs ? id : []));
  }
}
