import type { VaultClient } from '../../client.ts';
import { appliedIndexOf } from '../../cluster/applied-index.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { type Replica, untilApplied } from '../../cluster/until-applied.ts';
import { withFailure } from '../../core/amend-error.ts';
import { VaultError } from '../../core/errors.ts';
import { runAtMost } from '../../core/wait.ts';
import type { AutopilotState } from '../../raft/routes.ts';
import type { Leader } from '../../sys/routes.ts';
import { findMember } from './find-member.ts';
import { pollLeader } from './raft-leader.ts';
import { describeZoneStandby } from './redundancy-zones.ts';

const where = 'addNode';

interface CatchUp {
  readonly index: bigint;
  readonly needsVote: boolean;
  readonly signal: AbortSignal | undefined;
  readonly timeoutMs: number;
  /** Called after each poll that does not end the wait, and for each new failure. */
  readonly report: (failure?: VaultError) => void;
}

interface NewMember extends Replica {
  readonly leader: VaultClient;
  /** The node's own response to `sys/leader`. */
  readonly own: Leader;
  /** The ID under which the leader lists the node, if it does. */
  readonly id: string | undefined;
  readonly lacksVote: boolean;
}

type Polled = Replica & Partial<NewMember>;

/** Waits until a node that has joined has applied the entry at `index`, and votes if it should. */
export async function untilCaughtUp(
  vault: VaultClient,
  first: VaultClient,
  node: ClusterNode,
  { index, needsVote, signal, timeoutMs, report }: CatchUp,
): Promise<NewMember> {
  const read = pollLeader(vault, first, async (leader, call): Promise<NewMember> => {
    const { servers } = await leader.raft.configuration(call);
    const own = await node.vault.sys.leader(call);
    const member = findMember(node, servers);
    const lacksVote = needsVote && member?.voter !== true;
    return { leader, own, id: member?.node_id, lacksVote, appliedIndex: appliedIndexOf(own) };
  });
  const unfinished = (error: unknown): never => {
    throw withUnfinished(error, `${node.id} has joined, but may not have caught up; run this again`);
  };
  const deadlineMs = vault.clock.monotonicMs() + timeoutMs;
  const { done, nodes } = await untilApplied<Polled>(index, {
    clock: vault.clock,
    where,
    timeoutMs,
    intervalMs: 250,
    signal,
    onFailure: report,
    async readNodes() {
      let error: VaultError | undefined;
      const failed = (failure: VaultError | undefined): void => {
        error = failure;
      };
      const limitMs = Math.max(deadlineMs - vault.clock.monotonicMs(), slowNodeTimeoutMs);
      const seen = await runAtMost(limitMs, pollSignal => read(pollSignal, failed), { signal, where });
      return [seen?.value ?? { appliedIndex: undefined, error }];
    },
    isDone(behind, [seen]) {
      const isDone = behind.length === 0 && !seen?.lacksVote;
      if (!isDone) report();
      return isDone;
    },
  }).catch(unfinished);
  const last = nodes[0] as Polled;
  if (done) return last as NewMember;
  const autopilot = last.lacksVote ? await readAutopilot(last, signal).catch(unfinished) : undefined;
  const zone = describeZoneStandby(autopilot, last.id);
  if (zone !== undefined)
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: ${zone}. It has joined, and autopilot promotes a standby only when that voter fails or is removed ("removeNode")`,
    );
  const state = last.lacksVote ? 'does not vote yet' : `is at index ${last.appliedIndex} of ${index}`;
  const missing = last.own === undefined ? `the state of ${node.id} cannot be read` : `${node.id} ${state}`;
  // OpenBao remembers the ID of a removed non-voter.
  const advice =
    autopilot?.servers[last.id as string]?.node_type === 'non-voter'
      ? `. The cluster has recorded the ID ${last.id} as a permanent non-voter, so first call promoteNode`
      : '';
  const message = `${where}: not reached within ${Math.round(timeoutMs / 1000)} s: ${missing}${advice}`;
  return unfinished(new VaultError('NOT_CONVERGED', withFailure(message, last.error), { cause: last.error }));
}

/** The state only explains an error, so it is `undefined` if it cannot be read. */
async function readAutopilot(
  { leader, id }: Polled,
  signal: AbortSignal | undefined,
): Promise<AutopilotState | undefined> {
  if (leader === undefined || id === undefined) return undefined;
  const state = await runAtMost(
    slowNodeTimeoutMs,
    readSignal => leader.raft.autopilot.state({ signal: readSignal }).catch(() => undefined),
    { signal, where },
  );
  return state?.value;
}
