import type { VaultClient } from '../client.ts';
import type { Clock } from '../core/clock.ts';
import { VaultError } from '../core/errors.ts';
import { type OnFailure, pollAtMost, type RecordFailure } from '../core/poll.ts';
import { mainFailure } from './node-failure.ts';
import { describeNode, type NodeState } from './node-state.ts';

interface Call {
  readonly where: string;
  readonly signal: AbortSignal | undefined;
}

interface ReplicationCheck extends Call {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly onFailure?: OnFailure | undefined;
  /** The addresses of the nodes that must apply the entry. */
  readonly addresses: readonly string[];
  readonly readNodes: () => Promise<readonly NodeState[]>;
}

/**
 * Causes a new raft entry, by creating a wrapping token that expires after a second, and returns its index.
 *
 * Only a new entry proves replication: autopilot reports a stopped node as healthy for ten seconds, and in an
 * idle cluster even a partitioned node has the leader's index.
 */
export async function writeProbe(leader: VaultClient, { where, signal }: Call): Promise<bigint> {
  await leader.sys.wrapping.wrap({ probe: where }, { ttl: '1s', signal });
  return BigInt((await leader.sys.leader({ signal })).raft_committed_index ?? 0);
}

/**
 * Waits until the nodes have applied the entry at `index` under one leader, and returns the leader's address.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` with the state of each node, or `ABORTED`.
 */
export async function verifyReplication(index: bigint, check: ReplicationCheck): Promise<string> {
  const isBehind = ({ address, appliedIndex = -1n }: NodeState): boolean =>
    appliedIndex < index && check.addresses.includes(address);
  const confirmedLeader = (nodes: readonly NodeState[]): string | undefined => {
    const [active, second] = nodes.filter(node => node.active);
    return second !== undefined || nodes.some(isBehind) ? undefined : active?.address;
  };
  const poll = async (failed: RecordFailure): Promise<readonly NodeState[]> => {
    const seen = await check.readNodes();
    failed(mainFailure(seen));
    return seen;
  };
  const nodes = await pollAtMost(poll, seen => confirmedLeader(seen) !== undefined, {
    ...check,
    intervalMs: 100,
    maxIntervalMs: 1000,
  });
  const leader = confirmedLeader(nodes);
  if (leader !== undefined) return leader;
  throw new VaultError(
    'NOT_CONVERGED',
    `${check.where}: every node must reach raft index ${index} under one leader, but ${nodes.map(describeNode).join(', ')}. Check their logs and cluster ports`,
    { cause: mainFailure(nodes) },
  );
}
