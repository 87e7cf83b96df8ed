/** The rolling restart of upgrades, restores and seal migrations. */
import type { ClusterNode } from '../cluster/cluster-node.ts';
import type { NodeWaits } from '../cluster/poll-nodes.ts';
import { transferLeadership } from '../cluster/transfer-leadership.ts';
import type { VaultError } from '../core/errors.ts';

/** What the procedures differ in. */
export interface RollingRestart<Member> {
  readonly call: NodeWaits['call'];
  readonly members: readonly Member[];
  /** Returns the member with a client that has the token. */
  nodeOf(member: Member): ClusterNode;
  /** Returns the members that may be restarted next, in order of preference. An empty list ends the loop. */
  candidates(): Promise<readonly Member[]>;
  /**
   * Throws unless the cluster can spare this member, or any other candidate in its place. Returns whether this member
   * leads, which matters only before its step-down.
   */
  expectSpare(member: Member, state: { readonly hasSteppedDown: boolean }): Promise<boolean>;
  /** Returns the voters that can take over from the leader. If there are none, it does not step down. */
  successorsOf(leader: Member): Promise<readonly Member[]>;
  /** Without this, a step-down that is blocked stops the procedure. */
  onStepDownBlocked?(leader: Member, error: VaultError): void;
  /** Restarts and unseals a member, with `restartNode` and `unsealRestarted`. Between them it awaits `beforeUnseal`. */
  restart(member: Member, beforeUnseal?: () => Promise<unknown>): Promise<void>;
  /** Checks a member that is back, and records that it is done. */
  finish?(member: Member): void | Promise<void>;
}

/** Restarts one member at a time, each only when the cluster can spare it, and the leader only after a step-down. */
export async function rollingRestart<Member>(procedure: RollingRestart<Member>): Promise<void> {
  for (;;) {
    const [first, second] = await procedure.candidates();
    if (first === undefined) return;
    const isLeader = await procedure.expectSpare(first, { hasSteppedDown: false });
    if (isLeader && second === undefined) await stepDown(procedure, first);
    const member = isLeader ? (second ?? first) : first;
    await procedure.restart(member);
    await procedure.finish?.(member);
  }
}

/** Lets another voter take over while the leader still runs, so that the leader can return if that fails. */
export async function stepDown<Member>(
  procedure: Omit<RollingRestart<Member>, 'candidates'>,
  leader: Member,
): Promise<void> {
  const { call, members, nodeOf, onStepDownBlocked } = procedure;
  const [successor] = await procedure.successorsOf(leader);
  if (successor === undefined) return;
  const others = members.filter(member => member !== leader).map(nodeOf);
  const blockedBy = await transferLeadership(nodeOf(leader), others, call, {
    endLoop: untilActive => procedure.restart(successor, untilActive),
  });
  if (blockedBy !== undefined) {
    if (onStepDownBlocked === undefined) throw blockedBy;
    onStepDownBlocked(leader, blockedBy);
    // A request without a response may have been applied.
    if (blockedBy.code !== 'NETWORK') return;
  }
  // A node may have crashed in its attempt to take over. In a seal migration, the successor also moves the keys in
  // several writes, and a node that stops between them may not start again.
  await procedure.expectSpare(leader, { hasSteppedDown: true });
}
