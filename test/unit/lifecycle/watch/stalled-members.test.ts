import { describe, expect, it } from 'vitest';
import { compareViews, type Findings } from '../../../../src/lifecycle/watch/cluster-view.ts';
import { StalledMembers } from '../../../../src/lifecycle/watch/stalled-members.ts';
import type { AutopilotState } from '../../../../src/raft/routes.ts';

function stateOf(leaderIndex: number, index: number): AutopilotState {
  const servers = { a: { healthy: true, last_index: leaderIndex }, b: { healthy: true, last_index: index } };
  return { leader: 'a', voters: ['a', 'b'], failure_tolerance: 1, servers } as unknown as AutopilotState;
}

/** Returns the minutes in which the voter counts as stalled. */
function stalledMinutes(indexes: (minute: number) => readonly [leader: number, voter: number]): number[] {
  const voters = new StalledMembers();
  return [0, 1, 2, 3, 4, 5, 6].filter(
    minute => voters.record(stateOf(...indexes(minute)), minute * 60_000).length > 0,
  );
}

it.each<[string, Parameters<typeof stalledMinutes>[0], number[]]>([
  ['stands still while the leader writes', minute => [10 + minute, 9], [4, 5, 6]],
  ['stands still, and then moves', minute => [10 + minute, minute < 5 ? 9 : 5 + minute], [4]],
  ['follows three entries behind', minute => [10 + minute, 7 + minute], []],
  ['reports one entry less than a quiet leader, which then writes', minute => [minute < 6 ? 10 : 11, 9], []],
  ['has not reported to this leader', minute => [10 + minute, 0], []],
])('a watch finds the minutes in which a voter is stalled that %s', (_, indexes, minutes) => {
  expect(stalledMinutes(indexes)).toEqual(minutes);
});

it.each([
  [1000, ['lag', 'quorum-at-risk']],
  [Number.POSITIVE_INFINITY, ['quorum-at-risk']],
])('with lagEntries %d, a stalled voter causes %j', (lagEntries, types) => {
  const nodes = [
    { address: 'a', state: 'active', version: '2.7.2', clusterId: 'one', clockSkewSeconds: 0 },
  ] as const;
  const view = { atMs: 0, nodes, autopilot: stateOf(12, 9), snapshotAgeMs: undefined };
  const limits = { lagEntries, clockSkewSeconds: 5, snapshotAgeMs: 0 };
  const findings = compareViews(new Map(), view, limits, ['b']);
  expect([...findings.values()].map(({ type }) => type)).toEqual(types);
});

describe('a watch reports the lag of a non-voter', () => {
  /** Its index in a minute, or `undefined` before it is a member. The leader's grows by 100 from 5,000. */
  type Index = (minute: number) => number | undefined;

  function lagMinutes(node_type: string, indexAt: Index): number[] {
    const members = new StalledMembers();
    let findings: Findings = new Map();
    const limits = { lagEntries: 1000, clockSkewSeconds: 5, snapshotAgeMs: 0 };
    return [0, 1, 2, 3, 4, 5, 6].filter(minute => {
      const [leaderIndex, last_index] = [5000 + 100 * minute, indexAt(minute)];
      const voters = stateOf(leaderIndex, leaderIndex);
      const c = { node_type, last_index, healthy: leaderIndex - (last_index ?? 0) <= 1000 };
      const servers = { ...voters.servers, ...(last_index !== undefined && { c }) };
      const autopilot = { ...voters, servers } as AutopilotState;
      const stalled = members.record(autopilot, minute * 60_000);
      const view = { atMs: 0, nodes: [], autopilot, snapshotAgeMs: undefined };
      findings = compareViews(findings, view, limits, stalled, members.joining);
      expect([findings.has('quorum-at-risk'), findings.has('voter-lost c')]).toEqual([false, false]);
      return findings.has('lag c');
    });
  }

  it.each<[string, Index, number[]]>([
    ['that is far behind', minute => 100 + minute, [0, 1, 2, 3, 4, 5, 6]],
    [
      'that stays behind while an election hides its index',
      minute => (minute < 2 ? 100 : 0),
      [0, 1, 2, 3, 4, 5, 6],
    ],
    ['that stands still a few entries behind', () => 4990, [4, 5, 6]],
    ['that has never reported to this leader', () => 0, [4, 5, 6]],
    ['that joins, and gets stuck', minute => (minute < 1 ? undefined : 50), [5, 6]],
    [
      'that joins, catches up, and falls behind',
      minute => [undefined, 0, 5200, 60, 61, 62, 63][minute],
      [3, 4, 5, 6],
    ],
    ['never if it follows', minute => 4997 + 100 * minute, []],
    ['never if only an election hides its index', minute => (minute === 3 ? 0 : 4997 + 100 * minute), []],
    ['never while it joins, and loads a snapshot', minute => (minute < 1 ? undefined : 0), []],
    ['never while it joins, and replays the log', minute => (minute < 1 ? undefined : 500 * minute), []],
  ])('%s', (_, indexAt, minutes) => {
    expect(lagMinutes('non-voter', indexAt)).toEqual(minutes);
  });

  it.each([0, 50])('never while it waits for its promotion at index %d', index => {
    expect(lagMinutes('voter', () => index)).toEqual([]);
  });
});
