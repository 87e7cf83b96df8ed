import { describe, expect, it } from 'vitest';
import { planRecovery } from '../../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import type {
  RecoveryAction,
  RecoverySituation,
  TroubledNode,
} from '../../../../src/lifecycle/disaster-recovery/recovery-plan.ts';
import { renderRunbook } from '../../../../src/lifecycle/disaster-recovery/render-runbook.ts';

function node(number: number, state: TroubledNode['state'], more: Partial<TroubledNode> = {}): TroubledNode {
  const id = `node${number}`;
  return { id, address: `https://${id}:8200`, clusterAddress: `${id}:8201`, state, ...more };
}
const snapshot = { place: 's3://backups/1.snap', index: 900, takenAt: '2026-11-24T03:00:00Z' };

/** Each situation is listed with the action that a careful operator would take. */
const situations: readonly [
  what: string,
  situation: RecoverySituation,
  action: RecoveryAction,
  on: readonly string[],
][] = [
  [
    'all nodes are healthy',
    { nodes: [node(1, 'active'), node(2, 'standby'), node(3, 'standby')] },
    'nothing',
    [],
  ],
  [
    'an election is under way',
    { nodes: [node(1, 'standby'), node(2, 'standby'), node(3, 'unreachable')] },
    'wait',
    ['node1', 'node2'],
  ],
  [
    'all nodes are sealed after a power outage',
    { nodes: [node(1, 'sealed'), node(2, 'sealed'), node(3, 'sealed')] },
    'unseal',
    ['node1', 'node2', 'node3'],
  ],
  [
    'one standby was restarted and is sealed',
    { nodes: [node(1, 'active'), node(2, 'standby'), node(3, 'sealed')] },
    'unseal',
    ['node3'],
  ],
  [
    'two of three machines are switched off',
    { nodes: [node(1, 'standby'), node(2, 'unreachable'), node(3, 'unreachable')] },
    'restart',
    ['node2', 'node3'],
  ],
  [
    'one machine is switched off',
    { nodes: [node(1, 'active'), node(2, 'standby'), node(3, 'unreachable')] },
    'restart',
    ['node3'],
  ],
  [
    'one machine is lost',
    { nodes: [node(1, 'active'), node(2, 'standby'), node(3, 'lost')] },
    'replace',
    ['node3'],
  ],
  [
    'two of three machines are lost',
    { nodes: [node(1, 'sealed', { appliedIndex: 900 }), node(2, 'lost'), node(3, 'lost')], snapshot },
    'peers-json',
    ['node1'],
  ],
  [
    'three of five machines are lost and one survivor has a higher index',
    {
      nodes: [
        node(1, 'standby', { appliedIndex: 10 }),
        node(2, 'standby', { appliedIndex: 12n }),
        node(3, 'lost'),
        node(4, 'lost'),
        node(5, 'lost'),
      ],
    },
    'peers-json',
    ['node2'],
  ],
  [
    'every voter is lost and a non-voter still has all data',
    {
      nodes: [node(1, 'lost'), node(2, 'lost'), node(3, 'lost'), node(4, 'standby', { voter: false })],
      snapshot,
    },
    'peers-json',
    ['node4'],
  ],
  [
    'quorum is lost and a non-voter is ahead of the last voter',
    {
      nodes: [
        node(1, 'sealed', { appliedIndex: 10 }),
        node(2, 'lost'),
        node(3, 'lost'),
        node(4, 'standby', { voter: false, appliedIndex: 12 }),
      ],
    },
    'peers-json',
    ['node4'],
  ],
  [
    'a removed node is running again',
    { nodes: [node(1, 'active'), node(2, 'standby'), node(3, 'removed')] },
    'wipe-and-rejoin',
    ['node3'],
  ],
  [
    'a bootstrap was interrupted after the first node became the leader',
    { nodes: [node(1, 'active'), node(2, 'uninitialized'), node(3, 'uninitialized')] },
    'wipe-and-rejoin',
    ['node2', 'node3'],
  ],
  [
    'a bootstrap was interrupted before the first node was unsealed',
    { nodes: [node(1, 'sealed'), node(2, 'uninitialized'), node(3, 'uninitialized')] },
    'unseal',
    ['node1'],
  ],
  [
    'every node was removed, as after a forced restore, and there is no snapshot',
    { nodes: [node(1, 'removed'), node(2, 'removed'), node(3, 'removed')] },
    'peers-json',
    ['node1'],
  ],
  [
    'only a removed node still has data, and there is a snapshot',
    { nodes: [node(1, 'removed'), node(2, 'lost'), node(3, 'lost')], snapshot },
    'restore',
    ['node1'],
  ],
  [
    'all disks are lost and there is a snapshot',
    { nodes: [node(1, 'uninitialized'), node(2, 'uninitialized'), node(3, 'lost')], snapshot },
    'restore',
    ['node1'],
  ],
  [
    'all disks are lost and there is no snapshot',
    { nodes: [node(1, 'uninitialized'), node(2, 'lost'), node(3, 'lost')] },
    'give-up',
    [],
  ],
  [
    'nothing was ever initialized',
    { nodes: [node(1, 'uninitialized'), node(2, 'uninitialized')] },
    'bootstrap',
    ['node1', 'node2'],
  ],
  [
    'two clusters were mixed up',
    { nodes: [node(1, 'active', { clusterId: 'one' }), node(2, 'active', { clusterId: 'two' })] },
    'separate-clusters',
    ['node1', 'node2'],
  ],
  [
    'everything is sealed and the shares cannot be found',
    { nodes: [node(1, 'sealed'), node(2, 'sealed'), node(3, 'unreachable')], sharesAtHand: false },
    'find-shares',
    ['node1', 'node2'],
  ],
];

describe('planRecovery', () => {
  it.each(situations)(
    'chooses the recovery action, and the nodes to apply it to, when %s',
    (_what, situation, action, on) => {
      expect(planRecovery(situation)).toMatchObject({ action, on });
    },
  );

  it('generates a peers.json for the survivor of a lost quorum, and reports the data loss', () => {
    const plan = planRecovery({
      nodes: [node(1, 'sealed', { storagePath: '/data/raft' }), node(2, 'lost'), node(3, 'lost')],
    });
    expect(JSON.parse(plan.peersJson ?? '')).toEqual([
      { id: 'node1', address: 'node1:8201', non_voter: false },
    ]);
    expect(plan.dataLoss).toMatch(/^writes that node1 had not received/);
    expect(plan.steps.join('\n')).toContain('/data/raft/raft/peers.json');
  });

  it('advises stopping the survivor of a lost quorum and backing up its data before writing peers.json', () => {
    const { steps } = planRecovery({ nodes: [node(1, 'standby'), node(2, 'lost'), node(3, 'lost')] });
    expect(steps.slice(0, 4)).toEqual([
      'make sure that no node but node1 comes back: one that does, with old data, must be wiped first',
      'stop node1',
      'make a backup copy of <raft storage path of node1>',
      expect.stringMatching(/^write this to <raft storage path of node1>\/raft\/peers\.json, /),
    ]);
  });

  it('advises declaring two uninitialized or removed nodes of three as "lost", and then plans a peers.json recovery', () => {
    const swapped = [node(2, 'uninitialized'), node(3, 'removed')];
    const { action, steps } = planRecovery({ nodes: [node(1, 'standby'), ...swapped] });
    expect(action).toBe('wait');
    expect(steps.at(-1)).toContain(
      'node2, node3: the cluster still counts on these; plan again and call them "lost"',
    );
    const lost = swapped.map(other => ({ ...other, state: 'lost' as const }));
    expect(planRecovery({ nodes: [node(1, 'standby'), ...lost] }).action).toBe('peers-json');
  });

  it.each([
    ['one node', [node(1, 'standby')], false, true],
    ['three nodes', [node(1, 'standby'), node(2, 'standby'), node(3, 'standby')], true, false],
    [
      'nodes that could not list the members',
      [1, 2].map(n => ({ ...node(n, 'standby'), clusterAddress: '' })),
      true,
      true,
    ],
  ])(
    'points to the server log, and lists possible causes, for a leaderless cluster of %s',
    (_, nodes, network, unknownVoters) => {
      const advice = planRecovery({ nodes }).steps.join('\n');
      expect(advice).toMatch(/server log of node1.*audit device.*node_id/s);
      expect(advice.includes('cluster ports')).toBe(network);
      expect(advice.includes('more voters than this plan knows')).toBe(unknownVoters);
    },
  );

  it('never advises a restore, a wipe or peers.json while a quorum of nodes still has its data', () => {
    const states: TroubledNode['state'][] = ['active', 'standby', 'sealed', 'unreachable'];
    for (const a of states) {
      for (const b of states.filter(state => state !== 'active')) {
        for (const c of [...states.slice(1), 'lost'] as const) {
          const { action } = planRecovery({ nodes: [node(1, a), node(2, b), node(3, c)], snapshot });
          expect(['nothing', 'wait', 'unseal', 'restart', 'replace'], `${a} ${b} ${c}`).toContain(action);
        }
      }
    }
  });

  it('rejects an empty node list', () => {
    expect(() => planRecovery({ nodes: [] })).toThrow('nodes: must name at least one node');
  });
});

describe('renderRunbook', () => {
  it('renders the reason, the data loss and the numbered steps', () => {
    const page = renderRunbook(
      planRecovery({ nodes: [node(1, 'uninitialized'), node(2, 'lost')], snapshot }),
    );
    expect(page).toMatch(
      /^# restore: node1\n\nWhy: no node has its data any more; the snapshot of 2026-11-24T03:00:00Z is the newest\.\n/,
    );
    expect(page).toContain('**Data loss: everything written after 2026-11-24T03:00:00Z (index 900).**');
    expect(page).toContain('1. start every server of the new cluster with an empty data directory');
    expect(page).toMatch(/^2\. rebuild the cluster from .* \(rebuildCluster\)/m);
  });
});
