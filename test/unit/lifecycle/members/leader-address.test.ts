import { expect, it } from 'vitest';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

function withLeaderAt(raftAddress: string, clusterAddr: string | undefined, nodes = 1): ClusterWithSpare {
  const cluster = clusterWithSpare({ nodes });
  cluster.edit('raft/configuration', ({ data: { config } }) => {
    for (const server of config.servers) if (server.node_id === 'node1') server.address = raftAddress;
  });
  cluster.edit('sys/leader', body => Object.assign(body, { leader_cluster_address: clusterAddr }));
  return cluster;
}

it.each([
  ['10.0.0.1:8200', 'https://10.0.0.1:8201', 1],
  ['v1.example:8200', 'https://10.0.0.1:8201', 1],
  ['10.0.0.7:8201', 'https://10.0.0.1:8201', 1],
  ['vualt1.example:8201', 'https://vault1.example:8201', 1],
  ['[fd00::1]:8200', 'https://[fd00::1]:8201', 1],
  ['[fd00::7]:8201', 'https://[fd00::1]:8201', 1],
  ['v1:8200', 'https://v1', 1],
  ['10.0.0.1:8201', 'https://10.0.0.1:8201/', 0],
  ['10.0.0.1:8201', '', 0],
  ['10.0.0.1:8201', undefined, 0],
  ['10.0.0.1:8201', 'https://v1.example:8201', 0],
  ['10.0.0.1:8201', 'https://[fd00::1]:8201', 0],
  ['V1:8201', 'https://v1.example.:8201', 0],
  ['v1.internal:8201', 'https://v1.example:8201', 0],
  ['[FD00:0:0::1]:8201', 'https://[fd00::1]:8201', 0],
  ['v1:443', 'https://v1', 0],
  ['v1', 'https://v1:443', 0],
])(
  'addNode under a leader with the raft address %s and the cluster_addr %j has %i next steps',
  async (raft, own, count) => {
    const { vault, node, join } = withLeaderAt(raft, own);
    const { nextSteps } = await addNode(vault, node, join);
    expect(nextSteps).toEqual(Array(count).fill(expect.stringContaining(raft)));
  },
);

it.each([
  ['node3', true],
  ['node1', false],
])('replaceNode of %s names the wrong raft address of the leader node1: %s', async (oldId, isNamed) => {
  const { vault, node, join } = withLeaderAt('10.0.0.1:8200', 'https://10.0.0.1:8201', 3);
  const { nextSteps } = await replaceNode(vault, { oldId, node, join, stepDown: true });
  expect(nextSteps.some(step => step.includes('10.0.0.1:8200'))).toBe(isNamed);
});

it('replaceNode does not compare the addresses of two leaders if an election falls between its reads', async () => {
  const { fake, vault, node, join, edit } = clusterWithSpare();
  const leader_cluster_address = `https://${fake.node('node2').clusterAddress}`;
  edit('sys/leader', body => Object.assign(body, { leader_cluster_address }));
  const { nextSteps } = await replaceNode(vault, { oldId: 'node3', node, join });
  expect(nextSteps.join()).not.toContain('raft address');
});
