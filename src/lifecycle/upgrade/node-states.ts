import { type NodeState, readNode } from '../../cluster/node-state.ts';
import { eachNode } from '../../cluster/query-nodes.ts';
import { pollAtMost } from '../../core/poll.ts';
import type { UpgradeRun } from './upgrade-run.ts';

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
