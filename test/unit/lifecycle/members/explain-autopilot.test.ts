import { expect, it } from 'vitest';
import { explainAutopilot } from '../../../../src/lifecycle/members/explain-autopilot.ts';
import type { AutopilotServer, AutopilotState } from '../../../../src/raft/routes.ts';

const server = (id: string, more: Partial<AutopilotServer> = {}): AutopilotServer => ({
  id,
  name: id,
  address: `${id}:8201`,
  node_status: 'alive',
  last_contact: '0s',
  last_term: 8,
  last_index: 92,
  healthy: true,
  stable_since: '2026-11-23T13:25:00.862257274Z',
  status: 'voter',
  version: '2.7.2',
  node_type: 'voter',
  ...more,
});
const state = (servers: readonly AutopilotServer[], failure_tolerance: number): AutopilotState => ({
  healthy: servers.every(({ healthy }) => healthy),
  failure_tolerance,
  leader: 'node1',
  voters: servers.filter(({ status }) => status !== 'non-voter').map(({ id }) => id),
  servers: Object.fromEntries(servers.map(one => [one.id, one])),
});

it('explainAutopilot reports only the failure tolerance for three healthy voters', () => {
  const healthy = [server('node1', { status: 'leader' }), server('node2'), server('node3')];
  expect(explainAutopilot(state(healthy, 1))).toEqual(['One voter may fail without an outage.']);
});

it('explainAutopilot reports a tolerance of two for five voters, and no promotion of a permanent non-voter', () => {
  const voters = ['node1', 'node2', 'node3', 'node4', 'node5'].map(id => server(id));
  const permanent = server('node6', { status: 'non-voter', node_type: 'non-voter' });
  expect(explainAutopilot(state([...voters, permanent], 2))).toEqual([
    '2 voters may fail without an outage.',
  ]);
});

it('explainAutopilot reports a lagging non-voter as unhealthy, but leaves it out of the count of healthy voters', () => {
  const lagging = server('node2', { status: 'non-voter', healthy: false, last_index: 40 });
  expect(explainAutopilot(state([server('node1', { status: 'leader' }), lagging], 0))).toEqual([
    'No voter may fail: 1 voter, 1 of them healthy.',
    'node2 (non-voter) is not healthy: it is 52 entries behind.',
  ]);
});

it('explainAutopilot gives the reason for each unhealthy server', () => {
  // These are the values that a real server returned 12 s after the node was killed.
  const dead = server('node3', {
    healthy: false,
    last_contact: '12.000893334s',
    last_term: 0,
    last_index: 0,
  });
  const slow = server('node2', { healthy: false, last_contact: '377.971522ms', last_index: 40 });
  const silent = server('node4', { healthy: false, last_contact: '1m30s' });
  expect(explainAutopilot(state([server('node1', { status: 'leader' }), slow, dead, silent], -1))).toEqual([
    'No voter may fail: 4 voters, 1 of them healthy.',
    '4 voters tolerate no more failures than 3 would; an odd number is better.',
    'node2 (voter) is not healthy: it is 52 entries behind.',
    'node3 (voter) is not healthy: it has not reported to this leader yet, or is dead.',
    'node4 (voter) is not healthy: the leader has had no message from it for 90 s.',
  ]);
});

it('explainAutopilot reports a server that awaits promotion, and mixed versions', () => {
  const waiting = server('node2', { status: 'non-voter', version: '2.6.2' });
  expect(explainAutopilot(state([server('node1', { status: 'leader' }), waiting], 0))).toEqual([
    'No voter may fail: 1 voter, 1 of them healthy.',
    'node2 is waiting for promotion to voter; it has to be healthy for the stabilization time first.',
    'The servers run different versions: 2.6.2, 2.7.2.',
  ]);
});
