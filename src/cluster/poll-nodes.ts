import type { VaultClient } from '../client.ts';
import type { VaultError } from '../core/errors.ts';
import { type OnFailure, pollAtMost, type RecordFailure } from '../core/poll.ts';
import { longWait } from './long-wait.ts';
import { mainFailure } from './node-failure.ts';
import type { NodeState } from './node-state.ts';

/** What the waits of a procedure that restarts nodes have in common. */
export interface NodeWaits {
  /** A client for all nodes, in the root namespace. */
  readonly vault: VaultClient;
  /** The options for each wait. */
  readonly call: {
    readonly where: string;
    readonly signal: AbortSignal | undefined;
    readonly timeoutMs: number;
    readonly onFailure?: OnFailure | undefined;
  };
}

/** The state of a node, if a poll returns one or several. */
interface Polled {
  readonly error?: VaultError | undefined;
}

/** Calls {@link pollAtMost} with backoff, and with the time limit of the procedure. */
export function pollNodes<State extends object>(
  { vault: { clock }, call }: NodeWaits,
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

/** Like {@link pollNodes}, for a wait that grows with the node's data, and is therefore reported. */
export function pollSlowNode<State extends object>(
  waits: NodeWaits,
  read: () => Promise<State>,
  isDone: (state: State) => boolean,
  describe: (state: State) => string,
  limitMs?: number,
): Promise<State> {
  const report = longWait(waits.vault.clock, waits.call.onFailure);
  const isDoneOrReported = (state: State): boolean => {
    if (isDone(state)) return true;
    report(() => describe(state));
    return false;
  };
  return pollNodes(waits, read, isDoneOrReported, limitMs);
}

/** Long enough for a node to start and reach its KMS, and for a standby to report to a new leader. */
export const graceMs = 20_000;

export function isUnsealed({ status }: NodeState): boolean {
  return status?.sealed === false;
}

export function needsShares({ status }: NodeState): boolean {
  return status?.sealed === true && status.initialized && !status.recovery_seal && !status.migration;
}
