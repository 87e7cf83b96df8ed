import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { demoteNode, promoteNode, removeNode } from '../../../../src/lifecycle/members/change-member.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const probe = { path: '/v1/sys/wrapping/wrap' };
const autopilotState = { path: '/v1/sys/storage/raft/autopilot/state' };
const waiting = 'waiting for node2 to apply a new raft entry';
const isStuck = /node2 has not applied raft index \d+, so check its disk/;

/** Keeps these nodes at the leader's current index, while they go on sending heartbeats. */
async function stall(
  { fake, vault, edit }: ClusterWithSpare,
  ids: readonly string[],
  isStalled = () => true,
): Promise<void> {
  const index = Number((await vault.withNode(fake.node('node1').url).sys.leader()).raft_committed_index);
  edit('autopilot/state', ({ data }) => {
    if (isStalled()) for (const id of ids) Object.assign(data.servers[id] ?? {}, { last_index: index });
  });
  edit('sys/leader', (body, { origin }) => {
    if (isStalled() && !body.is_self && ids.some(id => fake.node(id).url === origin))
      Object.assign(body, { raft_committed_index: index, raft_applied_index: index });
  });
}

describe('a voter that looks healthy but applies no writes', () => {
  const options = { timeoutMs: 20_000, stepDown: true };

  it.each<[string, (cluster: ClusterWithSpare) => Promise<unknown>]>([
    ['removeNode', ({ vault }) => removeNode(vault, 'node3', options)],
    ['demoteNode', ({ vault }) => demoteNode(vault, 'node3', options)],
    ['replaceNode', ({ vault, node, join }) => replaceNode(vault, { oldId: 'node3', node, join }, options)],
    ['removeNode for the leader', ({ vault }) => removeNode(vault, 'node1', options)],
    [
      'removeNode through that voter',
      ({ fake, vault }) => removeNode(vault.withNode(fake.node('node2').url), 'node3', options),
    ],
    [
      'removeNode behind a gateway that blocks sys/leader',
      ({ fake, vault }) => {
        fake.faults.on({ path: '/v1/sys/leader' }).respond(403, 'blocked');
        return removeNode(vault.withNode(fake.node('node1').url), 'node3', options);
      },
    ],
    [
      'removeNode without autopilot',
      ({ fake, vault }) => {
        fake.faults.on(autopilotState).respond(404, { errors: [] });
        return removeNode(vault, 'node3', options);
      },
    ],
  ])('stops %s before any change', async (_, change) => {
    const cluster = clusterWithSpare();
    await stall(cluster, ['node2']);
    expect(await failure(change(cluster))).toMatchObject({
      code: 'QUORUM_AT_RISK',
      message: expect.stringMatching(isStuck),
      plan: { after: { deadVoters: ['node2'] } },
    });
    expect(cluster.writes().join()).toMatch(/^wrap(,hash)?$/);
  });

  it('stops removeNode if a gateway blocks a read during the wait', async () => {
    const cluster = clusterWithSpare();
    await stall(cluster, ['node2']);
    const removal = removeNode(cluster.vault, 'node3', {
      onProgress: ({ problem }) =>
        problem && cluster.fake.faults.on(autopilotState).respond(404, 'no route').times(1),
    });
    expect([(await failure(removal)).code, cluster.writes()]).toEqual(['PROTOCOL', ['wrap']]);
  });

  it('stops removeNode if it stalls during the step-down', async () => {
    const cluster = clusterWithSpare();
    await stall(cluster, ['node2', 'node3'], () => cluster.writes().includes('step-down'));
    expect((await failure(removeNode(cluster.vault, 'node1', options))).code).toBe('QUORUM_AT_RISK');
    expect(cluster.writes()).toEqual(['wrap', 'step-down', 'wrap']);
  });

  it('stops the removal of a voter that is only slow', async () => {
    const cluster = clusterWithSpare({ nodes: 5 });
    const stalled = ['node2', 'node3'];
    const untilMs = cluster.fake.clock.now() + 10_000;
    await stall(cluster, stalled, () => {
      if (cluster.fake.clock.now() > untilMs) stalled.length = 1;
      return true;
    });
    expect((await failure(removeNode(cluster.vault, 'node3', options))).message).toMatch(isStuck);
  });

  it.each([
    [2, ['node2'], ['remove-peer', 'wrap']],
    [3, ['node2'], ['wrap', 'remove-peer', 'wrap']],
    [5, ['node2', 'node3'], ['wrap', 'remove-peer', 'wrap']],
  ])('can be removed from %i voters, of which %j are stuck', async (nodes, stuck, writes) => {
    const cluster = clusterWithSpare({ nodes });
    await stall(cluster, stuck);
    await removeNode(cluster.vault, 'node2', options);
    expect(cluster.writes()).toEqual(writes);
  });
});

it('promoteNode rejects a stuck non-voter that every write would need', async () => {
  const cluster = clusterWithSpare({ nodes: 2 });
  await demoteNode(cluster.vault, 'node2');
  await stall(cluster, ['node2']);
  expect((await failure(promoteNode(cluster.vault, 'node2'))).message).toMatch(isStuck);
});

it.each([
  [60_000, undefined, [waiting]],
  [15_000, 1000, [waiting]],
  [7000, undefined, []],
])('removeNode waits %i ms for a slow voter with a timeoutMs of %s', async (delayMs, timeoutMs, reported) => {
  const cluster = clusterWithSpare();
  const untilMs = cluster.fake.clock.now() + delayMs;
  await stall(cluster, ['node2'], () => cluster.fake.clock.now() < untilMs);
  const problems: string[] = [];
  const { plan } = await removeNode(cluster.vault, 'node3', {
    timeoutMs,
    onProgress: ({ problem }) => problem && problems.push(problem),
  });
  expect(problems).toEqual(reported);
  expect(plan.after).toMatchObject({ voters: ['node1', 'node2'], deadVoters: [] });
});

it('removeNode waits for the voters to report to a leader that is elected during the check', async () => {
  const { vault, edit, writes } = clusterWithSpare({ nodes: 5 });
  let polls = 0;
  edit('autopilot/state', ({ data }) => {
    if (writes().includes('wrap') && polls++ < 8)
      for (const server of Object.values(data.servers)) server.healthy = false;
  });
  expect((await removeNode(vault, 'node3')).changed).toBe(true);
});

it('removeNode retries its write after a lost response', async () => {
  const { fake, vault } = clusterWithSpare();
  const { id: token } = await vault.auth.token.lookupSelf();
  const retrying = new VaultClient({
    address: fake.node('node1').url,
    transport: fake.transport,
    clock: vault.clock,
    token,
  });
  fake.faults.on(probe).respond(502, 'bad gateway').times(1);
  fake.faults.on({ path: '/v1/sys/tools/hash' }).respond(403);
  expect((await removeNode(retrying, 'node3')).nextSteps).toHaveLength(1);
});

it('removeNode fails if the cluster shows the removal but commits no write', async () => {
  const { fake, vault } = clusterWithSpare();
  const removal = removeNode(vault, 'node3', {
    timeoutMs: 1000,
    onProgress: ({ step }) => {
      if (step === 'change')
        for (const write of [probe, { path: '/v1/sys/tools/hash' }]) fake.faults.on(write).respond(500);
    },
  });
  expect(await failure(removal)).toMatchObject({
    code: 'NOT_CONVERGED',
    message: expect.stringMatching(/does not commit writes.*keep every server running/),
  });
});

describe('removeNode says what it could not verify', () => {
  const wipe = expect.stringContaining('wipe');

  it.each([403, 404, 204])('if the response to its write is %i', async status => {
    const { fake, vault } = clusterWithSpare();
    fake.faults.on(probe).respond(status);
    const { nextSteps } = await removeNode(vault, 'node3');
    const reason = status === 403 ? 'needs "update" on sys/wrapping/wrap' : 'was blocked';
    expect(nextSteps).toEqual([expect.stringContaining(`${reason} (POST /sys/wrapping/wrap: `), wipe]);
  });

  it.each([false, true])(
    'without autopilot and with one address, which every node advertises: %s',
    async isShared => {
      const { fake, vault, edit } = clusterWithSpare();
      const { url } = fake.node('node1');
      fake.faults.on(autopilotState).respond(404, { errors: [] });
      edit('sys/ha-status', ({ data }) => {
        if (isShared) for (const node of data.nodes) node.api_address = url;
      });
      const { nextSteps } = await removeNode(vault.withNode(url), 'node3');
      expect(nextSteps).toEqual([expect.stringContaining('check that node2 applies new writes'), wipe]);
    },
  );
});

it('removeNode keeps the leader, and says where to look, if no other node takes over', async () => {
  const { fake, vault, writes } = clusterWithSpare();
  fake.faults.on({ path: '/v1/sys/step-down' }).respond(204);
  await expect(removeNode(vault, 'node1', { stepDown: true, timeoutMs: 2000 })).rejects.toThrow(
    /post-unseal setup failed.*is still a voter/,
  );
  expect(writes()).not.toContain('remove-peer');
});
