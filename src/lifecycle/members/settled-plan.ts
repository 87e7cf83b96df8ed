import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import type { MembershipOptions } from './membership-options.ts';
import { type Member, type MembershipChange, type MembershipPlan, planMembership } from './quorum.ts';
import { type ListedMember, readMembers } from './read-members.ts';

export const settleMs = 20_000;

/** One of `others` may already have joined, in a run that was interrupted. */
export function withOthers(listed: readonly Member[], others: readonly Member[]): Member[] {
  return [...listed.filter(({ id }) => others.every(other => other.id !== id)), ...others];
}

/**
 * Returns the plan once the health of the members is known. A leader that is new, or has just restored a
 * snapshot, considers every node unhealthy until it reports, which takes up to 10 s. A node that has not
 * reported after twice that time counts as dead.
 */
export async function settledPlan(
  leader: VaultClient,
  change: MembershipChange,
  options: MembershipOptions,
  others: readonly Member[] = [],
  onRead?: (members: readonly ListedMember[]) => void,
): Promise<MembershipPlan> {
  const startedMs = leader.clock.monotonicMs();
  let plan: MembershipPlan | undefined;
  const poll = async (): Promise<boolean> => {
    const polledMs = leader.clock.monotonicMs();
    const listed = await readMembers(leader, { signal: options.signal });
    onRead?.(listed);
    const members = withOthers(listed, others);
    plan = planMembership(members, change);
    // Autopilot reports a node as healthy for 10 s after it dies, so a node that the quorum depends on must
    // have contacted the leader since this call began.
    const reported = members.map(member => {
      const isSilent = member.silentMs !== undefined && member.silentMs >= polledMs - startedMs;
      return isSilent ? { ...member, healthy: false } : member;
    });
    const confirmed = planMembership(reported, change);
    if (plan.refusals.length === 0 && confirmed.after.failuresTolerated < 0) {
      plan = confirmed;
      return false;
    }
    // The node being changed may be alive although it has not reported yet. A dead voter might then have to
    // be removed first, so the plan is final only if it is safe in both cases.
    const alive = members.map(member => (member.id === change.id ? { ...member, healthy: true } : member));
    const safe = plan.refusals.length + planMembership(alive, change).refusals.length === 0;
    return safe || members.every(({ healthy, unheard }) => healthy || unheard !== true);
  };
  try {
    await pollUntil(poll, settled => settled, {
      clock: leader.clock,
      where: `${change.kind} ${change.id}`,
      timeoutMs: settleMs,
      intervalMs: 500,
      signal: options.signal,
      missing: () =>
        `${leader.nodes[0]} does not list the members (this limit is fixed, whatever "timeoutMs" says)`,
    });
  } catch (error) {
    if (plan === undefined || !isVaultError(error, 'NOT_CONVERGED')) throw error;
  }
  return plan as MembershipPlan;
}
