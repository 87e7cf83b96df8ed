import { durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { shownName } from '../../core/key-material.ts';
import type { AutopilotState, RaftConfiguration } from '../../raft/routes.ts';

/** One member, as far as quorum is concerned. */
export interface Member {
  readonly id: string;
  /** Its raft address. */
  readonly address?: string;
  readonly voter: boolean;
  readonly leader: boolean;
  /** The health that autopilot reports. Without an autopilot state, the member is assumed to be healthy. */
  readonly healthy: boolean;
  /**
   * Whether it has not reported this leader's term yet, because it is dead or the leader is new. Its first heartbeat
   * after an election can still have the previous term.
   */
  readonly unheard?: boolean | undefined;
  /** The time since its last contact with the leader, if autopilot reports it. */
  readonly silentMs?: number | undefined;
}

/** The quorum and failure tolerance of a set of members. */
export interface QuorumView {
  readonly voters: readonly string[];
  readonly deadVoters: readonly string[];
  /** The number of votes that a write needs. */
  readonly quorum: number;
  /** How many more voters may fail. It is negative if there is no quorum. */
  readonly failuresTolerated: number;
}

export type MembershipChange = {
  readonly kind: 'add' | 'remove' | 'promote' | 'demote';
  readonly id: string;
};

/** A planned membership change: the quorum before and after it, and any reasons to reject it. */
export interface MembershipPlan {
  readonly change: MembershipChange;
  readonly before: QuorumView;
  readonly after: QuorumView;
  /** The reasons to reject the change. It is empty if the change is safe. */
  readonly refusals: readonly string[];
  /** True if the change applies to the leader, which has to step down first. */
  readonly leader: boolean;
}

export function membersOf(
  configuration: RaftConfiguration,
  state: AutopilotState | undefined,
): (Member & { readonly address: string })[] {
  return configuration.servers.map(({ node_id, address, voter, leader }) => {
    const server = state?.servers[node_id];
    return {
      id: node_id,
      address,
      voter,
      leader,
      healthy: leader || state === undefined || server?.healthy === true,
      unheard: server?.last_term !== state?.servers[state.leader]?.last_term,
      silentMs: leader || server === undefined ? undefined : durationMs(server.last_contact, 'last_contact'),
    };
  });
}

export function quorumOf(members: readonly Member[]): QuorumView {
  const voters = members.filter(member => member.voter);
  const dead = voters.filter(member => !member.healthy);
  const quorum = Math.floor(voters.length / 2) + 1;
  return {
    voters: voters.map(member => member.id),
    deadVoters: dead.map(member => member.id),
    quorum,
    failuresTolerated: voters.length - dead.length - quorum,
  };
}

/**
 * Plans a membership change without applying it. The plan rejects a change that would lose the quorum, give
 * up a healthy voter while keeping a dead one, or remove the last voter.
 *
 * @throws {@link InvalidInputError} if there is no such member, or if the change is already in effect.
 */
export function planMembership(members: readonly Member[], change: MembershipChange): MembershipPlan {
  const { kind, id } = change;
  const member = members.find(candidate => candidate.id === id);
  const ids = members.map(candidate => candidate.id).join(', ');
  if (kind === 'add') {
    if (member !== undefined) throw new InvalidInputError('id', `${id} is a member already (${ids})`);
  } else if (member === undefined) {
    // A generated ID says nothing about its server, so the address has to identify it.
    const known = members.map(one => (one.address ? `${one.id} at ${one.address}` : one.id)).join(', ');
    throw new InvalidInputError('id', `there is no member ${shownName(id)}; there are ${known}`);
  } else if (kind === 'promote' && member.voter) {
    throw new InvalidInputError('id', `${id} is a voter already`);
  } else if (kind === 'demote' && !member.voter) {
    throw new InvalidInputError('id', `${id} is a non-voter already`);
  }
  const changed = apply(members, change);
  const before = quorumOf(members);
  const after = quorumOf(changed);
  return {
    change,
    before,
    after,
    refusals: refusalsOf(change, member, before, after),
    leader: member?.leader === true,
  };
}

/**
 * Replaces the predicted voters with those that were read after the change, because others may have changed them too. The
 * plan has verified the health of its voters, so that outweighs autopilot's.
 */
export function withOutcome(plan: MembershipPlan, members: readonly Member[]): MembershipPlan {
  const { voters, deadVoters } = plan.after;
  const judged = members.map(member =>
    voters.includes(member.id) ? { ...member, healthy: !deadVoters.includes(member.id) } : member,
  );
  return { ...plan, after: quorumOf(judged) };
}

function apply(members: readonly Member[], { kind, id }: MembershipChange): Member[] {
  if (kind === 'add') return [...members, { id, voter: true, leader: false, healthy: true }];
  if (kind === 'remove') return members.filter(member => member.id !== id);
  return members.map(member => (member.id === id ? { ...member, voter: kind === 'promote' } : member));
}

function refusalsOf(
  { kind, id }: MembershipChange,
  member: Member | undefined,
  before: QuorumView,
  after: QuorumView,
): string[] {
  if (kind === 'remove' && member?.voter === false) return [];
  const refusals: string[] = [];
  if (after.voters.length === 0) refusals.push(`${id} is the last voter`);
  else if (after.failuresTolerated < 0) {
    const healthyCount = after.voters.length - after.deadVoters.length;
    refusals.push(
      `${healthyCount} of ${after.voters.length} voters would be healthy and ${after.quorum} are needed: the cluster would stop`,
    );
  }
  const losesHealthyVoter = (kind === 'remove' || kind === 'demote') && member?.healthy === true;
  if (losesHealthyVoter && before.deadVoters.length > 0) {
    refusals.push(
      `a voter that is not healthy (${before.deadVoters.join(', ')}) would stay and a healthy one would go; remove the unhealthy one first`,
    );
  }
  return refusals;
}

/** Formats a plan as a table, with the state before and after side by side. */
export function describePlan({ change, before, after, refusals }: MembershipPlan): string {
  const rows: [string, string, string][] = [
    ['', 'before', 'after'],
    ['voters', before.voters.join(' '), after.voters.join(' ')],
    ['not healthy', before.deadVoters.join(' ') || '-', after.deadVoters.join(' ') || '-'],
    ['quorum', `${before.quorum}`, `${after.quorum}`],
    ['failures tolerated', `${before.failuresTolerated}`, `${after.failuresTolerated}`],
  ];
  const widths = [0, 1, 2].map(column => Math.max(...rows.map(row => (row[column] as string).length)));
  const table = rows.map(row =>
    row
      .map((cell, column) => cell.padEnd(widths[column] as number))
      .join('  ')
      .trimEnd(),
  );
  return [`${change.kind} ${change.id}`, ...table, ...refusals.map(reason => `refused: ${reason}`)].join(
    '\n',
  );
}
