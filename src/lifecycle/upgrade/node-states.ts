import type { VaultClient } from '../../client.ts';
import { isActive } from '../../cluster/leader-search.ts';
import { eachNode, queryNode } from '../../cluster/query-nodes.ts';
import { pollAtMost } from '../../core/poll.ts';
import type { SealStatus } from '../../sys/routes.ts';
import type { UpgradeRun } from './upgrade-run.ts';

/** The state that a node reports about itself. */
export interface NodeState {
  readonly address: string;
  /** `undefined` if the node gave no usable response, in which case `problem` says why. */
  readonly status: SealStatus | undefined;
  readonly problem: string | undefined;
  readonly active: boolean;
  /** The address of the leader, according to this node. */
  readonly leaderAddress: string | undefined;
  /** `undefined` unless it is unsealed. */
  readonly appliedIndex: bigint | undefined;
}

export async function readNode(node: VaultClient, signal: AbortSignal | undefined): Promise<NodeState> {
  const limits = { signal, nodeTimeoutMs: 5000 };
  const {
    address,
    response: status,
    error,
  } = await queryNode(node, (_, call) => node.sys.sealStatus(call), limits);
  const leader =
    status?.sealed === false
      ? (await queryNode(node, (_, call) => node.sys.leader(call), limits)).response
      : undefined;
  return {
    address,
    status,
    problem: error?.message,
    active: leader !== undefined && isActive(leader),
    leaderAddress: leader?.leader_address || undefined,
    appliedIndex: leader && BigInt(leader.raft_applied_index ?? 0),
  };
}

export async function readNodes({ vault, call, leaderVersions }: UpgradeRun): Promise<readonly NodeState[]> {
  const nodes = await Promise.all(eachNode(vault).map(node => readNode(node, call.signal)));
  for (const { active, status } of nodes) if (active && status) leaderVersions.add(status.version);
  return nodes;
}

/** Calls {@link pollAtMost} with the backoff and the time limit of an upgrade. */
export function pollNodes<State>(
  { vault: { clock }, call }: UpgradeRun,
  read: () => Promise<State>,
  isDone: (state: State) => boolean,
  limitMs: number = call.timeoutMs,
): Promise<State> {
  const timeoutMs = Math.min(limitMs, call.timeoutMs);
  return pollAtMost(read, isDone, { ...call, clock, timeoutMs, intervalMs: 100, maxIntervalMs: 1000 });
}

/** Long enough for a node to start and reach its KMS, and for a standby to report to a new leader. */
export const graceMs = 20_000;

export function isUnsealed({ status }: NodeState): boolean {
  return status?.sealed === false;
}

export function needsShares({ status }: NodeState): boolean {
  return status?.sealed === true && status.initialized && !status.recovery_seal && !status.migration;
}

export function describeNode({ address, status, problem, active, appliedIndex }: NodeState): string {
  if (status === undefined) return `${address} does not respond (${problem})`;
  if (!status.initialized) return `${address} is not initialized`;
  if (status.sealed) return `${address} is sealed`;
  return `${address} is ${active ? 'active' : 'a standby'} at raft index ${appliedIndex ?? 'unknown'}`;
}
