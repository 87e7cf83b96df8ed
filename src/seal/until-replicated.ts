import type { VaultClient } from '../client.ts';
import { appliedIndexOf } from '../cluster/applied-index.ts';
import { askNodes, eachNode, patientNodeTimeoutMs } from '../cluster/ask-nodes.ts';
import { pollUntil } from '../core/poll.ts';
import type { Leader } from '../sys/routes.ts';

export interface Replication {
  /** The addresses of nodes that have not confirmed the new keys. Also ids, if the client does not know all members. */
  readonly missed: readonly string[];
  /** `false` if there may be members that nobody asked. */
  readonly isComplete: boolean;
}

/**
 * Waits until the members of a raft cluster have applied what was written before, and returns those that have not. A node
 * that is killed between the new keys and the new threshold has a mix of both.
 *
 * Wire: `GET /sys/leader`; with a token that may, the raft configuration and autopilot's state.
 *
 * @throws only when `signal` fires.
 */
export async function untilReplicated(vault: VaultClient, signal?: AbortSignal): Promise<Replication> {
  let nodes = eachNode(vault);
  const indexes = async (indexOf: (status: Leader) => bigint) => {
    // A node that is unreachable or sealed is not waited for, and one that hangs only once.
    const answers = await askNodes(nodes, (node, call) => node.sys.leader(call), {
      nodeTimeoutMs: patientNodeTimeoutMs,
      signal,
    });
    nodes = nodes.filter((_, index) => answers[index]?.error?.code !== 'TIMEOUT');
    return answers.flatMap(({ address, answer }) => (answer ? [{ address, index: indexOf(answer) }] : []));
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

/** Asks the leader if the cluster has more members than the client knows. Returns `undefined` if it does not say. */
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

/** Polls for 10 s at most, and returns the last answer. The keys have changed by now, so no failure may hide that. */
async function pollBriefly<Seen>(
  vault: VaultClient,
  look: (signal: AbortSignal) => Promise<Seen>,
  done: (seen: Seen) => boolean,
  signal: AbortSignal | undefined,
): Promise<Seen | undefined> {
  let last: Seen | undefined;
  const onLook = (seen: Seen): void => {
    last = seen;
  };
  const limits = { clock: vault.clock, where: 'replication', timeoutMs: 10_000, intervalMs: 200, signal };
  try {
    return await pollUntil(look, done, { ...limits, onLook, missing: () => 'a node is behind' });
  } catch (error) {
    if (signal?.aborted) throw error;
    return last;
  }
}
