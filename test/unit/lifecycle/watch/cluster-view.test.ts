import { describe, expect, it } from 'vitest';
import {
  type ClusterEvent,
  type ClusterView,
  compareViews,
  type Findings,
  type NodeView,
  type WatchLimits,
} from '../../../../src/lifecycle/watch/cluster-view.ts';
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
  auditStalled: false,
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

/** Returns the events of each poll in a sequence. */
function eventsOf(...polls: readonly ClusterView[]): ClusterEvent[][] {
  let before: { view: ClusterView | undefined; findings: Findings } = {
    view: undefined,
    findings: new Map(),
  };
  return polls.map(poll => {
    const { events, findings } = compareViews(before, poll, limits);
    before = { view: poll, findings };
    return [...events];
  });
}

describe('compareViews', () => {
  it('reports the initial leader, and no event while the cluster is unchanged', () => {
    expect(eventsOf(view(), view(), view())).toEqual([
      [{ type: 'leader-changed', from: undefined, to: 'a' }],
      [],
      [],
    ]);
  });

  it('reports a leader change, and the period without a leader', () => {
    const without = view({ nodes: [node('a', { state: 'unreachable' }), node('b'), node('c')] });
    const after = view({
      nodes: [node('a', { state: 'unreachable' }), node('b', { state: 'active' }), node('c')],
    });
    expect(eventsOf(view(), without, without, after).slice(1)).toEqual([
      [{ type: 'node-state', node: 'a', from: 'active', to: 'unreachable' }, { type: 'no-leader' }],
      [],
      [
        { type: 'node-state', node: 'b', from: 'standby', to: 'active' },
        { type: 'leader-changed', from: undefined, to: 'b' },
      ],
    ]);
  });

  it('reports a node that is sealed, and again when it is unsealed', () => {
    const sealed = view({ nodes: [node('a'), node('b', { state: 'sealed' }), node('c')] });
    expect(eventsOf(view(), sealed, view()).slice(1)).toEqual([
      [{ type: 'node-state', node: 'b', from: 'standby', to: 'sealed' }],
      [{ type: 'node-state', node: 'b', from: 'sealed', to: 'standby' }],
    ]);
  });

  it('reports voter-lost and quorum-at-risk once, even if a poll in between does not read the autopilot state', () => {
    const polls = [
      view(),
      view({ autopilot: autopilot(['n3']) }),
      view(),
      view({ autopilot: autopilot(['n3']) }),
      view({ autopilot: autopilot([]) }),
    ];
    expect(eventsOf(...polls).slice(1)).toEqual([
      [
        { type: 'voter-lost', id: 'n3' },
        { type: 'quorum-at-risk', failuresTolerated: 0 },
      ],
      [],
      [],
      [
        { type: 'voter-back', id: 'n3' },
        { type: 'quorum-safe', failuresTolerated: 1 },
      ],
    ]);
  });

  it('reports raft lag for 64-bit indexes, but not for a member whose index is still 0', () => {
    const lag = autopilot([], { n1: 9007199254740993n, n2: 9007199254740000n, n3: 0 });
    expect(eventsOf(view(), view({ autopilot: lag }))[1]).toEqual([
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
    expect(eventsOf(view(), odd)[1]).toEqual([
      { type: 'version-skew', versions: ['2.6.2', '2.7.2'] },
      { type: 'two-clusters', clusterIds: ['one', 'two'] },
      { type: 'clock-skew', node: 'c', seconds: -60 },
    ]);
  });

  it('reports a stalled audit device and a snapshot that is too old', () => {
    expect(eventsOf(view(), view({ auditStalled: true, snapshotAgeMs: 2000 }))[1]).toEqual([
      { type: 'audit-stalled', node: 'a' },
      { type: 'snapshot-too-old', ageMs: 2000 },
    ]);
  });
});
