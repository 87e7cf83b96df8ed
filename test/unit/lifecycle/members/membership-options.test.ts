import { describe, expect, it } from 'vitest';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { demoteNode, promoteNode, removeNode } from '../../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

type Call = (cluster: ClusterWithSpare, extra: object) => Promise<unknown>;

it.each<[string, Call]>([
  [
    'the "node" argument of addNode',
    ({ vault, node, join }, extra) => addNode(vault, { ...node, ...extra }, join),
  ],
  [
    'the "join" argument of addNode',
    ({ vault, node, join }, extra) => addNode(vault, node, { ...join, ...extra }),
  ],
  [
    'the "change" argument of replaceNode',
    ({ vault, node, join }, extra) => replaceNode(vault, { oldId: 'node3', node, join, ...extra }),
  ],
  [
    'the plan of joinNode',
    ({ vault, node, join }, extra) => joinNode(node, { ...join, member: vault, ...extra }),
  ],
  [
    'the options of joinNode',
    ({ vault, node, join }, extra) => joinNode(node, { ...join, member: vault }, extra),
  ],
])('planOnly in %s is rejected before any request, since it would be ignored', async (_, call) => {
  const cluster = clusterWithSpare({ nodes: 1 });
  expect((await failure(call(cluster, { planOnly: true }))).message).toMatch(/^(\w+\.)?planOnly: /);
  expect(cluster.sent).toEqual([]);
});

describe('the signal of a membership change', () => {
  it.each<[string, Call]>([
    [
      'addNode',
      async ({ vault, node, join }, options) => {
        await addNode(vault, node, join, { ...options, planOnly: true });
        await addNode(vault, node, { ...join, nonVoter: true }, options);
        await addNode(vault, node, { ...join, nonVoter: true }, options);
      },
    ],
    [
      'replaceNode',
      ({ vault, nodeOf, join }, options) =>
        replaceNode(vault, { oldId: 'node1', node: nodeOf('node3'), join, stepDown: true }, options),
    ],
    [
      'demoteNode and promoteNode with autopilot disabled',
      async ({ fake, vault }, options) => {
        fake.faults.on({ path: '/v1/sys/storage/raft/autopilot/state' }).respond(404, { errors: [] });
        await demoteNode(vault, 'node3', options);
        await promoteNode(vault, 'node3', options);
      },
    ],
  ])('is passed to every request of %s', async (_, call) => {
    const cluster = clusterWithSpare();
    await call(cluster, { signal: new AbortController().signal });
    expect(cluster.sent.filter(({ signal }) => signal === undefined).map(({ path }) => path)).toEqual([]);
  });

  it('ends the wait for an election', async () => {
    const { fake, vault, edit } = clusterWithSpare();
    const controller = new AbortController();
    for (const id of ['node1', 'node2']) fake.kill(id);
    edit('sys/leader', () => controller.abort());
    expect((await failure(removeNode(vault, 'node1', { signal: controller.signal }))).code).toBe('ABORTED');
  });
});

const joinSpare: Call = ({ vault, node, join }, options) =>
  joinNode(node, { ...join, member: vault }, options);
const removeLeader: Call = ({ vault }, options) => removeNode(vault, 'node1', { ...options, stepDown: true });

it.each<[string, Call, 'sys/leader' | 'sys/seal-status', string]>([
  ["joinNode's first search for the leader", joinSpare, 'sys/leader', ''],
  ["joinNode's later search for the leader", joinSpare, 'sys/leader', 'seal-status'],
  ["removeNode's check of the storage", removeLeader, 'sys/seal-status', ''],
  ["removeNode's search for the leader after a step-down", removeLeader, 'sys/leader', 'step-down'],
])('an abort cancels the pending request of %s', async (_, call, path, after) => {
  const cluster = clusterWithSpare();
  const controller = new AbortController();
  let isAborted: boolean | undefined;
  cluster.edit(path, (_body, { signal }) => {
    if (!cluster.sent.some(request => request.path.endsWith(after))) return;
    controller.abort();
    isAborted ??= signal?.aborted === true;
  });
  await failure(call(cluster, { signal: controller.signal }));
  expect(isAborted).toBe(true);
});

it('joinNode searches for the leader no longer than timeoutMs', async () => {
  const cluster = clusterWithSpare({ nodes: 2 });
  cluster.edit('sys/leader', body => Object.assign(body, { is_self: false, leader_address: '' }));
  const startMs = cluster.fake.clock.now();
  await failure(joinSpare(cluster, { timeoutMs: 1000 }));
  expect(cluster.fake.clock.now() - startMs).toBeLessThan(3000);
});

it.each([
  [false, 1],
  [true, 0],
])(
  'the dry run of removeNode for the leader with stepDown: %s has %i refusals',
  async (stepDown, refusals) => {
    const { plan } = await removeNode(clusterWithSpare().vault, 'node1', { planOnly: true, stepDown });
    expect(plan.refusals).toHaveLength(refusals);
  },
);

it.each([{ plan: true }, true, { planOnly: 'true' }, { stepDown: 'false' }])(
  'removeNode rejects the options %j before any request',
  async options => {
    const { vault, sent } = clusterWithSpare();
    expect((await failure(removeNode(vault, 'node3', options as never))).code).toBe('INVALID_INPUT');
    expect(sent).toEqual([]);
  },
);
