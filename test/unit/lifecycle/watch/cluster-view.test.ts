import { describe, expect, it } from 'vitest';
import {
  type ClusterView,
  compareViews,
  type Findings,
  type WatchLimits,
} from '../../../../src/lifecycle/watch/cluster-view.ts';
import type { NodeView, WatchProblem } from '../../../../src/lifecycle/watch/watch-event.ts';
import type { AutopilotState } from '../../../../src/raft/routes.ts';

const limits: WatchLimits = { lagEntries: 100, clockSkewSeconds: 5, snapshotAgeMs: 1000 };

const node = (name: string, more: Partial<NodeView> = {}): NodeView => ({
  address: name,
  state: name === 'a' ? 'active' : 'standby',
  version: '2.7.2',
  clusterId: 'one',
  clockSkewSeconds: 0,
  ...more,
});
const view = (more: Partial<ClusterView> = {}): ClusterView => ({
  atMs: 0,
  nodes: [node('a'), node('b'), node('c')],
  autopilot: undefined,
  snapshotAgeMs: undefined,
  ...more,
});
function autopilot(
  unhealthy: readonly string[],
  indexes: Readonly<Record<string, number | bigint>> = {},
): AutopilotState {
  const ids = ['n1', 'n2', 'n3'];
  const servers = Object.fromEntries(
    ids.map(id => [
      id,
      {
        id,
        name: id,
        address: `${id}:8201`,
        node_status: 'alive',
        last_contact: '0s',
        last_term: 3,
        last_index: indexes[id] ?? 1000,
        healthy: !unhealthy.includes(id),
        stable_since: '2026-01-01T00:00:00Z',
        status: 'voter',
        version: '2.7.2',
        node_type: 'voter',
      },
    ]),
  );
  return {
    healthy: unhealthy.length === 0,
    failure_tolerance: 1 - unhealthy.length,
    leader: 'n1',
    voters: ids,
    servers,
  };
}

/** Returns the problems that hold after each poll in a sequence. */
function problemsOf(...polls: readonly ClusterView[]): WatchProblem[][] {
  let findings: Findings = new Map();
  return polls.map(poll => {
    findings = compareViews(findings, poll, limits);
    return [...findings.values()];
  });
}

describe('compareViews', () => {
  it('finds no problem in a healthy cluster', () => {
    expect(problemsOf(view(), view({ autopilot: autopilot([]) }))).toEqual([[], []]);
  });

  it('reports no-leader until another node is active', () => {
    const down = node('a', { state: 'unreachable' });
    const without = view({ nodes: [down, node('b'), node('c')] });
    const after = view({ nodes: [down, node('b', { state: 'active' }), node('c')] });
    expect(problemsOf(without, after)).toEqual([[{ type: 'no-leader' }], []]);
  });

  it('keeps voter-lost and quorum-at-risk through a poll that does not read the autopilot state', () => {
    const problems = [
      { type: 'voter-lost', id: 'n3' },
      { type: 'quorum-at-risk', failuresTolerated: 0 },
    ];
    const polls = [view({ autopilot: autopilot(['n3']) }), view(), view({ autopilot: autopilot([]) })];
    expect(problemsOf(...polls)).toEqual([problems, problems, []]);
  });

  it('reports raft lag for 64-bit indexes, but not for a member whose index is still 0', () => {
    const lag = autopilot([], { n1: 9007199254740993n, n2: 9007199254740000n, n3: 0 });
    expect(problemsOf(view(), view({ autopilot: lag }))[1]).toEqual([
      { type: 'lag', id: 'n2', entries: expect.any(Number) },
    ]);
  });

  it('reports version skew, clock skew and nodes with different cluster IDs', () => {
    const odd = view({
      nodes: [
        node('a'),
        node('b', { version: '2.6.2' }),
        node('c', { clockSkewSeconds: -60, clusterId: 'two' }),
      ],
    });
    expect(problemsOf(view(), odd)[1]).toEqual([
      { type: 'version-skew', versions: ['2.6.2', '2.7.2'] },
      { type: 'two-clusters', clusterIds: ['one', 'two'] },
      { type: 'clock-skew', node: 'c', seconds: -60 },
    ]);
  });

  it('reports a snapshot that is too old', () => {
    expect(problemsOf(view(), view({ snapshotAgeMs: 2000 }))[1]).toEqual([
      { type: 'snapshot-too-old', ageMs: 2000 },
    ]);
  });
});
