import type { VaultClient } from '../client.ts';
import type { Clock } from '../core/clock.ts';
import type { VaultError } from '../core/errors.ts';
import { type OnFailure, pollAtMost, type RecordFailure } from '../core/poll.ts';
import type { CallOptions } from '../routes.ts';
import { mainFailure } from './node-failure.ts';

export interface Replica {
  /** `undefined` if it is unknown, which counts as behind. */
  readonly appliedIndex: bigint | undefined;
  readonly error?: VaultError | undefined;
}

export interface ReplicationWait<Node extends Replica> {
  readonly clock: Clock;
  readonly where: string;
  readonly timeoutMs: number;
  /** A fixed delay between two polls. By default it grows from 100 ms to 1 s. */
  readonly intervalMs?: number;
  readonly signal?: AbortSignal | undefined;
  readonly onFailure?: OnFailure | undefined;
  /** Reads the nodes once. It must limit the time of its own requests. */
  readonly readNodes: () => Promise<readonly Node[]>;
  /** Explains a wait in which no request fails, for `onFailure`. */
  readonly explain?: (behind: readonly Node[]) => VaultError | undefined;
  /** By default, the wait ends when no node is behind. */
  readonly isDone?: (behind: readonly Node[], nodes: readonly Node[]) => boolean;
}

/** The last poll of a wait. */
export interface ReplicationStatus<Node> {
  readonly index: bigint;
  /** `false` if the wait timed out. */
  readonly done: boolean;
  readonly nodes: readonly Node[];
  readonly behind: readonly Node[];
}

/** Returns the index of the leader's last raft entry. Despite the field's name, it may not be committed yet. */
export async function latestIndex(leader: VaultClient, call: CallOptions): Promise<bigint> {
  return BigInt((await leader.sys.leader(call)).raft_committed_index ?? 0);
}

export function hasApplied({ appliedIndex }: Replica, index: bigint): boolean {
  return appliedIndex !== undefined && appliedIndex >= index;
}

/** Returns how many entries the nodes lack together. A node with an unknown index lacks all. */
export function entriesBehind(nodes: readonly Replica[], index: bigint): number {
  const lacking = ({ appliedIndex = 0n }: Replica): number => Math.max(0, Number(index - appliedIndex));
  return nodes.reduce((sum, node) => sum + lacking(node), 0);
}

/**
 * Waits until the nodes have applied the raft entry at `index`, or have come no closer for `timeoutMs`. A timeout is a
 * result, not an error.
 */
export async function untilApplied<Node extends Replica>(
  index: bigint,
  wait: ReplicationWait<Node>,
): Promise<ReplicationStatus<Node>> {
  const poll = async (failed: RecordFailure): Promise<ReplicationStatus<Node>> => {
    const nodes = await wait.readNodes();
    const behind = nodes.filter(node => !hasApplied(node, index));
    failed(mainFailure(nodes) ?? wait.explain?.(behind));
    return { index, nodes, behind, done: wait.isDone?.(behind, nodes) ?? behind.length === 0 };
  };
  const schedule = { ...wait, intervalMs: wait.intervalMs ?? 100, maxIntervalMs: wait.intervalMs ?? 1000 };
  const remaining = ({ behind }: ReplicationStatus<Node>): number => entriesBehind(behind, index);
  return await pollAtMost(poll, ({ done }) => done, { ...schedule, remaining });
}
