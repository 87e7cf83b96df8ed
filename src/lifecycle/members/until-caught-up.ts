import type { VaultClient } from '../../client.ts';
import { appliedIndexOf } from '../../cluster/applied-index.ts';
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import type { CheckResult } from '../../cluster/run-check.ts';
import { commitEntry, uncheckedStep } from '../../cluster/spare-node.ts';
import { type Replica, untilApplied } from '../../cluster/until-applied.ts';
import { withFailure } from '../../core/amend-error.ts';
import { VaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import { runAtMost } from '../../core/wait.ts';
import type { AutopilotState } from '../../raft/routes.ts';
import type { CallOptions } from '../../routes.ts';
import type { Leader } from '../../sys/routes.ts';
import { findMember } from './find-member.ts';
import { pollLeader } from './raft-leader.ts';
import { describeZoneStandby } from './redundancy-zones.ts';

const where = 'addNode';

interface CatchUp {
  readonly index: bigint;
  /** The node's ID was listed before the join, which therefore has written no entry. */
  readonly wasMember: boolean;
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
  /** The raft address that the leader sends this member's entries to. */
  readonly address: string | undefined;
  readonly lacksVote: boolean;
}

type Polled = Replica & Partial<NewMember>;

/**
 * Waits until a node that has joined has applied the entry at `index`, and votes if it should. An earlier member must
 * apply a new entry, because in an idle cluster even its clone has the leader's index.
 */
export async function untilCaughtUp(
  vault: VaultClient,
  first: VaultClient,
  node: ClusterNode,
  wait: CatchUp,
): Promise<NewMember & { readonly nextSteps: readonly string[] }> {
  const { wasMember, needsVote, signal, timeoutMs, report } = wait;
  const read = pollLeader(vault, first, async (leader, call): Promise<NewMember> => {
    const { servers } = await leader.raft.configuration(call);
    const own = await node.vault.sys.leader(call);
    const member = findMember(node, servers);
    const lacksVote = needsVote && member?.voter !== true;
    const appliedIndex = wasMember && (await leadsApart(own, leader, call)) ? undefined : appliedIndexOf(own);
    return { leader, own, id: member?.node_id, address: member?.address, lacksVote, appliedIndex };
  });
  const unfinished = (error: unknown): never => {
    throw withUnfinished(error, `${node.id} has joined, but may not have caught up; run this again`);
  };
  const entry = wasMember ? await untilCommitted(vault, first, wait).catch(unfinished) : undefined;
  const index = entry?.value ?? wait.index;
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
  if (done)
    return { ...(last as NewMember), nextSteps: entry?.blockedBy ? [uncheckedStep(entry.blockedBy)] : [] };
  const autopilot = last.lacksVote ? await readAutopilot(last, signal).catch(unfinished) : undefined;
  const zone = describeZoneStandby(autopilot, last.id);
  if (zone !== undefined)
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: ${zone}. It has joined, and autopilot promotes a standby only when that voter fails or is removed ("removeNode")`,
    );
  const state = last.lacksVote ? 'does not vote yet' : describeLag(last, index, wasMember);
  const missing = last.own === undefined ? `the state of ${node.id} cannot be read` : `${node.id} ${state}`;
  // OpenBao remembers the ID of a removed non-voter.
  const advice =
    autopilot?.servers[last.id as string]?.node_type === 'non-voter'
      ? `. The cluster has recorded the ID ${last.id} as a permanent non-voter, so first call promoteNode`
      : '';
  const message = `${where}: not reached within ${Math.round(timeoutMs / 1000)} s: ${missing}${advice}`;
  const error = new VaultError('NOT_CONVERGED', withFailure(message, last.error), { cause: last.error });
  // This may be a clone, which has not joined, and which another run would not help.
  if (wasMember && last.address !== undefined && !last.lacksVote) throw error;
  return unfinished(error);
}

/** Writes a new entry, on the next leader if this one fails. */
function untilCommitted(
  vault: VaultClient,
  first: VaultClient,
  { index, signal, timeoutMs, report }: CatchUp,
): Promise<CheckResult<bigint> | undefined> {
  const commit = pollLeader(vault, first, (leader, call) =>
    // A write waits for slow voters, so it gets the client's timeout instead of the short one for reads.
    commitEntry(leader, { where, earlierIndex: index }, { ...call, timeoutMs: undefined }),
  );
  return pollUntil(commit, entry => entry !== undefined, {
    clock: vault.clock,
    where,
    timeoutMs,
    intervalMs: 250,
    signal,
    onFailure: report,
    missing: () => 'the cluster does not commit writes; check the disks and logs of the voters',
  });
}

/** The clone of a sole voter elects itself, and its index then counts entries of its own. Addresses may be redacted. */
async function leadsApart(own: Leader, leader: VaultClient, call: CallOptions): Promise<boolean> {
  if (!own.is_self || !own.leader_cluster_address) return false;
  const { leader_cluster_address: named } = await leader.sys.leader(call);
  return Boolean(named) && named !== own.leader_cluster_address;
}

function describeLag({ appliedIndex, id, address }: Polled, index: bigint, wasMember: boolean): string {
  const lag =
    appliedIndex === undefined ? 'does not follow the leader' : `is at index ${appliedIndex} of ${index}`;
  if (!wasMember || address === undefined) return lag;
  return (
    `${lag}. The leader sends the entries for ${id} to ${address}, so check this server's cluster_addr, cluster port and disk. ` +
    'If it is a clone, keep the original running, and give the clone a node_id of its own and an empty data directory'
  );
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
