import type { VaultError } from '../core/errors.ts';
import { uncached } from '../http/request/uncached.ts';
import type { Leader } from '../sys/routes.ts';
import { appliedIndexOf } from './applied-index.ts';
import { isNodeUnavailable } from './node-failure.ts';
import { type NodeWaits, pollNodes } from './poll-nodes.ts';
import { type NodeResult, queryNodes } from './query-nodes.ts';

/** The raft indexes of a standby and of the leader at one time. */
export interface Position {
  readonly index: bigint;
  readonly leaderIndex: bigint;
}

/**
 * Returns whether a standby has reached the index that the leader had, or has moved. One that stays ahead of the leader
 * has another history, as after a recovery that gave it up.
 */
export function followsLeader(before: Position, now: Position): boolean {
  return now.index <= now.leaderIndex && (now.index >= before.leaderIndex || now.index > before.index);
}

/**
 * Returns each standby that is not seen to follow the leader within `limitMs`, by its address, with its last position
 * or its outage. It needs no token. A node that rejects the request or reports no index is left out.
 */
export async function findStalledStandbys(
  waits: NodeWaits,
  leader: string,
  standbys: readonly string[],
  limitMs: number,
): Promise<ReadonlyMap<string, Position | VaultError>> {
  const first = new Map<string, Position>();
  const stalled = new Map<string, Position | VaultError>();
  const read = (addresses: readonly string[]): Promise<readonly NodeResult<Leader>[]> =>
    queryNodes(
      addresses.map(address => waits.vault.withNode(address).withToken(undefined)),
      // The fake recognizes this marker. Its simulated lag never ends on a frozen clock, so it would seem stalled.
      (node, call) => node.sys.leader(uncached(call, 'check/follows/')),
      { signal: waits.call.signal, nodeTimeoutMs: 5000 },
    );
  const moved = new Set<string>();
  let open = standbys;
  const poll = async (): Promise<typeof stalled> => {
    // In this order, no standby of this leader can be ahead of it.
    const views = await read(open);
    const [{ response: own, error: leaderError } = {}] = await read([leader]);
    for (const { address, response, error } of views) {
      if (error !== undefined && isNodeUnavailable(error)) stalled.set(address, error);
      else if (!response?.raft_applied_index || response.is_self) stalled.delete(address);
      // Without the leader's index, a standby has not been seen to follow.
      else if (leaderError !== undefined && isNodeUnavailable(leaderError))
        stalled.set(address, stalled.get(address) ?? leaderError);
      else if (own?.is_self && own.raft_committed_index) {
        const now = { index: appliedIndexOf(response), leaderIndex: appliedIndexOf(own) };
        const before = first.get(address) ?? now;
        const follows = followsLeader(before, now);
        // A node that was just removed still gets the leader's last batch, so a single move proves nothing.
        if (follows && (now.index >= before.leaderIndex || moved.has(address))) stalled.delete(address);
        else stalled.set(address, now);
        if (follows) moved.add(address);
        first.set(address, follows ? { ...before, index: now.index } : before);
      }
    }
    open = [...stalled.keys()];
    return stalled;
  };
  return await pollNodes(waits, poll, ({ size }) => size === 0, limitMs);
}
