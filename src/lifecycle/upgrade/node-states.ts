import { mainFailure } from '../../cluster/node-failure.ts';
import { type NodeState, readNode } from '../../cluster/node-state.ts';
import { eachNode } from '../../cluster/query-nodes.ts';
import type { VaultError } from '../../core/errors.ts';
import { pollAtMost, type RecordFailure } from '../../core/poll.ts';
import type { UpgradeRun } from './upgrade-run.ts';

/** The state of a node, if a poll returns one or several. */
interface Polled {
  readonly error?: VaultError | undefined;
}

export async function readNodes({ vault, call, leaderVersions }: UpgradeRun): Promise<readonly NodeState[]> {
  const nodes = await Promise.all(eachNode(vault).map(node => readNode(node, call.signal)));
  for (const { active, status } of nodes) if (active && status) leaderVersions.add(status.version);
  return nodes;
}

/** Calls {@link pollAtMost} with the backoff and the time limit of an upgrade. */
export function pollNodes<State extends object>(
  { vault: { clock }, call }: UpgradeRun,
  read: () => Promise<State>,
  isDone: (state: State) => boolean,
  limitMs: number = call.timeoutMs,
): Promise<State> {
  const timeoutMs = Math.min(limitMs, call.timeoutMs);
  const poll = async (failed: RecordFailure): Promise<State> => {
    const state = await read();
    failed(mainFailure([state as Polled | readonly Polled[]].flat()));
    return state;
  };
  return pollAtMost(poll, isDone, { ...call, clock, timeoutMs, intervalMs: 100, maxIntervalMs: 1000 });
}

/** Long enough for a node to start and reach its KMS, and for a standby to report to a new leader. */
export const graceMs = 20_000;

export function isUnsealed({ status }: NodeState): boolean {
  return status?.sealed === false;
}

export function needsShares({ status }: NodeState): boolean {
  return status?.sealed === true && status.initialized && !status.recovery_seal && !status.migration;
}
