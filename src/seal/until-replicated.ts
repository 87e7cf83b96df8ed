import type { VaultClient } from '../client.ts';
import { appliedIndexOf } from '../cluster/applied-index.ts';
import { longWait } from '../cluster/long-wait.ts';
import { type NodeState, readNode, roleOf } from '../cluster/node-state.ts';
import { eachNode, queryNodes, slowNodeTimeoutMs } from '../cluster/query-nodes.ts';
import { hasApplied, type Replica, untilApplied } from '../cluster/until-applied.ts';
import type { OnFailure } from '../core/poll.ts';
import { runAtMost } from '../core/wait.ts';
import { findNonMembers } from './cluster-unseal/find-non-members.ts';

export interface Replication {
  /**
   * The addresses of nodes that have not confirmed the new keys. It has node IDs too if the client does not
   * know all members. Nodes that are proven to be no members are left out.
   */
  readonly missed: readonly string[];
  /** `false` if there may be members that could not be checked. */
  readonly isComplete: boolean;
}

interface ReplicationCall {
  readonly signal?: AbortSignal | undefined;
  /** Called at intervals while members are catching up. */
  readonly onFailure?: OnFailure | undefined;
}

/**
 * Waits until the members of a raft cluster have applied all earlier writes, and returns those that have not.
 * A rekey writes the new keys and the new threshold separately, so a node that is killed in between has a mix
 * of old and new.
 *
 * Request: `GET /sys/leader`; if the token is allowed to read them, the raft configuration and autopilot's
 * state.
 *
 * @throws only when `signal` fires.
 */
export async function untilReplicated(vault: VaultClient, call: ReplicationCall = {}): Promise<Replication> {
  const { signal } = call;
  let nodes = eachNode(vault);
  const readNodes = async () => {
    // An unreachable or sealed node is not waited for, and a node that times out is not queried again.
    const results = await queryNodes(nodes, (node, call) => node.sys.leader(call), {
      nodeTimeoutMs: slowNodeTimeoutMs,
      signal,
    });
    nodes = nodes.filter((_, index) => results[index]?.error?.code !== 'TIMEOUT');
    return results.flatMap(({ address, response }) =>
      response
        ? [
            {
              name: address,
              appliedIndex: appliedIndexOf(response),
              lastIndex: BigInt(response.raft_committed_index ?? 0),
            },
          ]
        : [],
    );
  };
  let written = 0n;
  for (const { lastIndex } of (await waitBriefly(vault, 0n, readNodes, call)) ?? [])
    if (lastIndex > written) written = lastIndex;
  const known = await waitBriefly(vault, written, readNodes, call);
  const others = await waitBriefly(vault, written, limit => readUnknownMembers(vault, limit), call);
  const silent = vault.nodes.filter(
    address => !known?.some(node => node.name === address && hasApplied(node, written)),
  );
  const nonMembers = silent.length > 0 ? await readNonMembers(vault, silent, signal) : [];
  return {
    missed: [
      ...silent.filter(address => !nonMembers.includes(address)),
      ...(others ?? []).filter(member => !hasApplied(member, written)).map(({ name }) => name),
    ],
    isComplete: others !== undefined,
  };
}

/**
 * A client may still list former members. Unsealed, they could elect a leader of their own, and depose the cluster's.
 *
 * @param silent - The addresses that have not confirmed the new keys. They are not queried again.
 */
async function readNonMembers(
  vault: VaultClient,
  silent: readonly string[],
  signal: AbortSignal | undefined,
): Promise<readonly string[]> {
  const read = (address: string): NodeState | Promise<NodeState> =>
    silent.includes(address)
      ? { address, status: undefined, error: undefined, ...roleOf(undefined) }
      : readNode(vault.withNode(address), signal);
  try {
    const states = await Promise.all(vault.nodes.map(read));
    const leader = states.find(({ active }) => active);
    return leader === undefined ? [] : await findNonMembers(vault.withNode(leader.address), states, signal);
  } catch (error) {
    if (signal?.aborted) throw error;
    return [];
  }
}

/** Returns the standbys according to the leader, if the cluster has more members than the client knows. */
async function readUnknownMembers(
  vault: VaultClient,
  signal: AbortSignal,
): Promise<(Replica & { readonly name: string })[]> {
  const { servers } = await vault.raft.configuration({ signal });
  if (servers.length <= vault.nodes.length) return [];
  const state = await vault.raft.autopilot.state({ signal });
  return servers
    .filter(({ leader }) => !leader)
    .map(({ node_id: id }) => ({ name: id, appliedIndex: BigInt(state?.servers[id]?.last_index ?? 0) }));
}

/**
 * Waits until the nodes have come no closer for 10 s, and returns them as they were last read instead of throwing. The
 * keys have already changed, and no error may hide that from the caller. A longer limit would only delay the report,
 * because autopilot's state shows a member that is down as one that lags.
 */
async function waitBriefly<Node extends Replica & { readonly name: string }>(
  { clock }: VaultClient,
  index: bigint,
  read: (signal: AbortSignal) => Promise<readonly Node[]>,
  { signal, onFailure }: ReplicationCall,
): Promise<readonly Node[] | undefined> {
  const report = longWait(clock, onFailure);
  const wait = { clock, where: 'replication', timeoutMs: 10_000, intervalMs: 200, signal };
  let last: readonly Node[] | undefined;
  const readNodes = async (): Promise<readonly Node[]> => {
    const result = await runAtMost(wait.timeoutMs, read, wait);
    last = result?.value ?? last;
    const behind = (last ?? []).filter(node => !hasApplied(node, index)).map(({ name }) => name);
    if (behind.length > 0) report(() => `${behind.join(', ')} must apply the new keys`);
    return result?.value ?? [];
  };
  await untilApplied(index, { ...wait, readNodes }).catch((error: unknown) => {
    if (signal?.aborted) throw error;
  });
  return last;
}
