import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  describePlan,
  type Member,
  membersOf,
  planMembership,
  quorumOf,
} from '../../../../src/lifecycle/members/quorum.ts';

const node = (id: string, traits: Partial<Member> = {}): Member => ({
  id,
  voter: true,
  leader: false,
  healthy: true,
  ...traits,
});
const three = [node('a', { leader: true }), node('b'), node('c')];

describe('quorumOf', () => {
  it.each([
    [1, 1, 0],
    [2, 2, 0],
    [3, 2, 1],
    [4, 3, 1],
    [5, 3, 2],
    [7, 4, 3],
  ])(
    'for %i healthy voters returns a quorum of %i and tolerates %i failures',
    (count, quorum, failuresTolerated) => {
      const members = Array.from({ length: count }, (_, index) => node(`n${index}`));
      expect(quorumOf(members)).toMatchObject({ quorum, failuresTolerated });
    },
  );

  it('counts dead voters, and ignores non-voters', () => {
    const members = [...three, node('d', { healthy: false }), node('e', { voter: false })];
    expect(quorumOf(members)).toEqual({
      voters: ['a', 'b', 'c', 'd'],
      deadVoters: ['d'],
      quorum: 3,
      failuresTolerated: 0,
    });
  });
});

describe('planMembership', () => {
  it('allows removing one of three healthy voters', () => {
    const plan = planMembership(three, { kind: 'remove', id: 'c' });
    expect(plan.refusals).toEqual([]);
    expect(plan.after).toMatchObject({ voters: ['a', 'b'], quorum: 2, failuresTolerated: 0 });
  });

  it('allows removing a dead voter', () => {
    const members = [three[0], three[1], node('c', { healthy: false })] as Member[];
    expect(planMembership(members, { kind: 'remove', id: 'c' }).refusals).toEqual([]);
  });

  it('rejects removing a healthy voter while a dead voter remains', () => {
    const members = [three[0], three[1], node('c', { healthy: false })] as Member[];
    const { refusals } = planMembership(members, { kind: 'remove', id: 'b' });
    expect(refusals).toEqual([
      '1 of 2 voters would be healthy and 2 are needed: the cluster would stop',
      'a voter that is not healthy (c) would stay and a healthy one would go; remove the unhealthy one first',
    ]);
  });

  it.each([
    ['demote', 'b', [expect.stringContaining('remove the unhealthy one first')]],
    ['promote', 'x', []],
  ] as const)(
    'with one dead voter of five, rejects a demotion but allows a promotion: %s node "%s"',
    (kind, id, refusals) => {
      const members = [...three, node('d'), node('e', { healthy: false }), node('x', { voter: false })];
      expect(planMembership(members, { kind, id }).refusals).toEqual(refusals);
    },
  );

  it('rejects removing the last voter', () => {
    expect(planMembership([node('a', { leader: true })], { kind: 'remove', id: 'a' }).refusals).toEqual([
      'a is the last voter',
    ]);
  });

  it('rejects a new voter that would raise the quorum above the number of healthy voters', () => {
    const members = [
      node('a', { leader: true }),
      node('b', { healthy: false }),
      node('c', { healthy: false }),
      node('d'),
      node('e'),
    ];
    expect(planMembership(members, { kind: 'add', id: 'f' }).refusals).toEqual([]);
    const worse = [node('a', { leader: true }), node('b', { healthy: false }), node('c', { healthy: false })];
    expect(planMembership(worse, { kind: 'add', id: 'd' }).refusals).toEqual([
      '2 of 4 voters would be healthy and 3 are needed: the cluster would stop',
    ]);
  });

  it('allows removing a non-voter regardless of the health of the voters', () => {
    const members = [node('a', { leader: true }), node('b', { healthy: false }), node('x', { voter: false })];
    expect(planMembership(members, { kind: 'remove', id: 'x' }).refusals).toEqual([]);
  });

  it.each([
    ['remove', 'z', 'id: there is no member z; there are a, b, c'],
    ['add', 'a', 'id: a is a member already (a, b, c)'],
    ['promote', 'a', 'id: a is a voter already'],
  ] as const)(
    'throws for a change that does not fit the current members a, b and c: %s node "%s"',
    (kind, id, message) => {
      expect(() => planMembership(three, { kind, id })).toThrow(message);
    },
  );

  it('never allows a change that leaves fewer healthy voters than the quorum, for any cluster', async () => {
    const member = fc.record({ voter: fc.boolean(), healthy: fc.boolean() });
    const kinds = fc.constantFrom('remove', 'promote', 'demote', 'add');
    const outcomes = { impossible: 0, rejected: 0, allowed: 0 };
    await fc.assert(
      fc.property(fc.array(member, { minLength: 1, maxLength: 9 }), kinds, fc.nat(8), (list, kind, pick) => {
        const members = list.map((traits, index) => node(`n${index}`, { ...traits, leader: index === 0 }));
        const id = kind === 'add' ? 'new' : `n${pick % list.length}`;
        const subject = members.find(candidate => candidate.id === id);
        if (kind === (subject?.voter ? 'promote' : 'demote')) {
          outcomes.impossible++;
          expect(() => planMembership(members, { kind, id })).toThrow(/voter already/);
          return;
        }
        const { refusals } = planMembership(members, { kind, id });
        outcomes[refusals.length > 0 ? 'rejected' : 'allowed']++;
        // The test counts the voters itself, because the figures of a wrong plan would agree with its
        // verdict.
        const voters = members.filter(one => one.voter && one !== subject);
        if (kind === 'add' || kind === 'promote') voters.push(subject ?? node(id));
        const healthy = voters.filter(one => one.healthy).length;
        if (kind === 'remove' && subject?.voter === false) expect(refusals).toEqual([]);
        else if (healthy * 2 <= voters.length) expect(refusals).not.toEqual([]);
        else if (healthy === voters.length) expect(refusals).toEqual([]);
      }),
      { numRuns: 5000 },
    );
    expect(Math.min(...Object.values(outcomes))).toBeGreaterThan(250);
  });
});

describe('describePlan', () => {
  it('shows the voters and the quorum before and after a change in two columns', () => {
    const members = [three[0], three[1], node('c', { healthy: false })] as Member[];
    expect(describePlan(planMembership(members, { kind: 'remove', id: 'c' }))).toBe(
      [
        'remove c',
        '                    before  after',
        'voters              a b c   a b',
        'not healthy         c       -',
        'quorum              2       2',
        'failures tolerated  0       0',
      ].join('\n'),
    );
  });
});

describe('membersOf', () => {
  it('takes health from autopilot, always counts the leader as healthy, and counts all as healthy without autopilot', () => {
    const configuration = {
      index: 0,
      servers: ['a', 'b'].map(id => ({
        node_id: id,
        address: `${id}:8201`,
        leader: id === 'a',
        protocol_version: '3',
        voter: true,
      })),
    };
    expect(membersOf(configuration, undefined).map(member => member.healthy)).toEqual([true, true]);
    const state = { healthy: false, failure_tolerance: 0, leader: 'a', voters: ['a', 'b'], servers: {} };
    expect(membersOf(configuration, state).map(member => member.healthy)).toEqual([true, false]);
  });
});
