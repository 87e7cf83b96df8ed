import { describe, expect, it } from 'vitest';
import { addNode, bootstrapCluster, joinNode, replaceNode } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const mismatch = (stored: string, configured: string) =>
  `barrier seal type of "${stored}" does not match loaded type of "${configured}"`;

/** The spare node responds to the next requests for its seal status as real servers do while they replay the old seal. */
function replay({ fake }: ClusterWithSpare, error: string, requests = 12) {
  const fault = fake.faults.on({ node: 'node4', path: 'sys/seal-status' }).respond(500, { errors: [error] });
  return fault.times(requests);
}

const procedures: [string, (cluster: ClusterWithSpare) => Promise<unknown>][] = [
  ['joinNode', ({ vault, node, join }) => joinNode(node, { ...join, member: vault })],
  ['addNode', ({ vault, node, join }) => addNode(vault, node, join)],
  ['replaceNode', ({ vault, node, join }) => replaceNode(vault, { oldId: 'node3', node, join })],
];
const transit = { seal: { type: 'transit', key: 'unseal' } } as const;
const members = async ({ vault }: ClusterWithSpare) =>
  (await vault.raft.configuration()).servers.map(({ node_id }) => node_id);

/** Makes the node join by itself, as `retry_join` does. */
async function joinInBackground({ fake, node }: ClusterWithSpare): Promise<void> {
  await node.vault.raft.join({ leader_api_addr: fake.node('node1').url });
  fake.clock.advance('1s');
}

describe.each(procedures)('%s waits for a node that replays the log from before a migration', (_, run) => {
  it.each([
    ['auto-unseal', transit, mismatch('shamir', 'transit')],
    ['Shamir', {}, mismatch('transit', 'shamir')],
  ])('to %s', async (_, options, error) => {
    const cluster = clusterWithSpare({ ...options, timing: { joinUnsealMs: 3000 } });
    let hasBegun = false;
    cluster.edit('sys/seal-status', async () => {
      if (hasBegun || !(await members(cluster)).includes('node4')) return;
      hasBegun = true;
      replay(cluster, error);
    });
    await run(cluster);
    expect(hasBegun).toBe(true);
    expect(await cluster.node.vault.sys.sealStatus()).toMatchObject({ sealed: false });
  });

  it('and has joined by itself', async () => {
    const cluster = clusterWithSpare(transit);
    await joinInBackground(cluster);
    replay(cluster, mismatch('shamir', 'transit'));
    await run(cluster);
    expect(await cluster.node.vault.sys.sealStatus()).toMatchObject({ sealed: false });
  });
});

it('bootstrapCluster waits for a node that begins such a replay after the first check', async () => {
  const cluster = clusterWithSpare(transit);
  await joinInBackground(cluster);
  let fault: ReturnType<typeof replay> | undefined;
  cluster.edit('raft/configuration', () => {
    fault ??= replay(cluster, mismatch('shamir', 'transit'));
  });
  const nodes = ['node1', 'node2', 'node3', 'node4'].map(cluster.nodeOf);
  const plan = { init: { recovery_shares: 5, recovery_threshold: 3 }, onKeys() {} };
  await bootstrapCluster(nodes, plan, { token: cluster.token });
  expect(fault).toBeDefined();
  expect(await cluster.node.vault.sys.sealStatus()).toMatchObject({ sealed: false });
});

it('names the replay if it outlasts the timeout', async () => {
  const cluster = clusterWithSpare(transit);
  replay(cluster, mismatch('shamir', 'transit'), 1000);
  const error = await failure(joinNode(cluster.node, { member: cluster.vault }, { timeoutMs: 10_000 }));
  expect(error.code).toBe('NOT_CONVERGED');
  expect(error.message).toMatch(/before a seal migration.*does not match loaded type/);
});

it("does not wait for a node that is configured with another seal than the cluster's", async () => {
  const cluster = clusterWithSpare();
  replay(cluster, mismatch('shamir', 'transit'), 1);
  const error = await failure(joinNode(cluster.node, { ...cluster.join, member: cluster.vault }));
  expect(error.code).toBe('SERVER_ERROR');
});

it('does not pass a dry run for such a node', async () => {
  const cluster = clusterWithSpare();
  const { vault, node, join } = cluster;
  await addNode(vault, node, join);
  replay(cluster, mismatch('shamir', 'transit'), 1);
  const error = await failure(replaceNode(vault, { oldId: 'node3', node, join }, { planOnly: true }));
  expect(error.code).toBe('SERVER_ERROR');
});

it('does not blame a replay that has ended', async () => {
  const cluster = clusterWithSpare({ ...transit, timing: { joinUnsealMs: 100_000 } });
  await joinInBackground(cluster);
  replay(cluster, mismatch('shamir', 'transit'), 2);
  const error = await failure(joinNode(cluster.node, { member: cluster.vault }, { timeoutMs: 10_000 }));
  expect(error.message).toMatch(/^(?!.*migration).*still sealed/);
});

it('sends the shares only once if the replay begins right after the last', async () => {
  const cluster = clusterWithSpare({ timing: { joinUnsealMs: 4000 } });
  cluster.edit(
    'sys/unseal',
    ({ progress }) => progress === 0 && replay(cluster, mismatch('transit', 'shamir'), 4),
  );
  const probe = cluster.fake.faults.on({ node: 'node4', path: 'sys/storage/raft/join' });
  cluster.edit(
    'sys/seal-status',
    () => cluster.writes().includes('unseal') && probe.respond(200, { joined: true }),
  );
  await joinNode(cluster.node, { ...cluster.join, member: cluster.vault });
  expect(cluster.writes().filter(path => path === 'unseal')).toHaveLength(3);
});

describe('replaceNode keeps the old member if a replay hides that the new one cannot lead', () => {
  const older = () => {
    const cluster = clusterWithSpare({ ...transit, flavor: 'openbao-2.7' });
    cluster.fake.restart('node4', { flavor: 'openbao-2.6' });
    return cluster;
  };
  const replace = ({ vault, node }: ClusterWithSpare, planOnly = false) =>
    failure(replaceNode(vault, { oldId: 'node3', node, join: {} }, { planOnly }));

  it.each([false, true])('from the start (planOnly: %s)', async planOnly => {
    const cluster = older();
    await joinInBackground(cluster);
    replay(cluster, mismatch('shamir', 'transit'));
    expect((await replace(cluster, planOnly)).message).toContain('could never become the active node');
    expect(await members(cluster)).toContain('node3');
  });

  it('after the leader has listed the members without it', async () => {
    const cluster = older();
    let hasBegun = false;
    cluster.edit('raft/configuration', async () => {
      if (hasBegun) return;
      hasBegun = true;
      await joinInBackground(cluster);
      replay(cluster, mismatch('shamir', 'transit'));
    });
    expect((await replace(cluster)).message).toContain('could never become the active node');
    expect(await members(cluster)).toContain('node3');
  });
});
