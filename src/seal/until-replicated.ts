import type { VaultClient } from '../client.ts';
import { appliedIndexOf } from '../cluster/applied-index.ts';
import { eachNode, queryNodes, slowNodeTimeoutMs } from '../cluster/query-nodes.ts';
import { pollUntil } from '../core/poll.ts';
import type { Leader } from '../sys/routes.ts';

export interface Replication {
  /**
   * The addresses of nodes that have not confirmed the new keys. It has node IDs too if the client does not
   * know all members.
   */
  readonly missed: readonly string[];
  /** `false` if there may be members that could not be checked. */
  readonly isComplete: boolean;
}

/**
 * Waits until the members of a raft cluster have applied all earlier writes, and returns those that have not.
 * A rekey writes the new keys and the new threshold separately, so a node that is killed in between has a mix
 * of old and new.
 *
 * Wire: `GET /sys/leader`; if the token is allowed to read them, the raft configuration and autopilot's
 * state.
 *
 * @throws only when `signal` fires.
 */
export async function untilReplicated(vault: VaultClient, signal?: AbortSignal): Promise<Replication> {
  let nodes = eachNode(vault);
  const indexes = async (indexOf: (status: Leader) => bigint) => {
    // An unreachable or sealed node is not waited for, and a node that times out is not queried again.
    const results = await queryNodes(nodes, (node, call) => node.sys.leader(call), {
      nodeTimeoutMs: slowNodeTimeoutMs,
      signal,
    });
    nodes = nodes.filter((_, index) => results[index]?.error?.code !== 'TIMEOUT');
    return results.flatMap(({ address, response }) =>
      response ? [{ address, index: indexOf(response) }] : [],
    );
  };
  let written = 0n;
  const committed = await pollBriefly(
    vault,
    () => indexes(status => BigInt(status.raft_committed_index ?? 0)),
    () => true,
    signal,
  );
  for (const { index } of committed ?? []) if (index > written) written = index;
  const applied = await pollBriefly(
    vault,
    () => indexes(appliedIndexOf),
    all => all.every(({ index }) => index >= written),
    signal,
  );
  const missed = vault.nodes.filter(
    node => !applied?.some(({ address, index }) => address === node && index >= written),
  );
  const others = await unknownMembersBehind(vault, written, signal);
  return { missed: [...missed, ...(others ?? [])], isComplete: others !== undefined };
}

/**
 * Returns the lagging members according to the leader, if the cluster has more members than the client knows.
 * Returns `undefined` if the leader does not tell.
 */
async function unknownMembersBehind(
  vault: VaultClient,
  written: bigint,
  until?: AbortSignal,
): Promise<string[] | undefined> {
  return await pollBriefly(
    vault,
    async signal => {
      const { servers } = await vault.raft.configuration({ signal });
      if (servers.length <= vault.nodes.length) return [];
      const state = await vault.raft.autopilot.state({ signal });
      return servers
        .filter(
          ({ node_id, leader }) => !leader && BigInt(state?.servers[node_id]?.last_index ?? 0) < written,
        )
        .map(({ node_id }) => node_id);
    },
    behind => behind.length === 0,
    until,
  );
}

/**
 * Polls for at most 10 s, and returns the last result instead of throwing. The keys have already changed, and
 * no error may hide that from the caller.
 */
async function pollBriefly<Value>(
  vault: VaultClient,
  poll: (signal: AbortSignal) => Promise<Value>,
  done: (seen: Value) => boolean,
  signal: AbortSignal | undefined,
): Promise<Value | undefined> {
  let last: Value | undefined;
  const onPoll = (seen: Value): void => {
    last = seen;
  };
  const limits = { clock: vault.clock, where: 'replication', timeoutMs: 10_000, intervalMs: 200, signal };
  try {
    return await pollUntil(poll, done, { ...limits, onPoll, missing: () => 'a node is behind' });
  } catch (error) {
    if (signal?.aborted) throw error;
    return last;
  }
}
