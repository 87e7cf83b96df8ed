/** No Enterprise server is available, so these tests rewrite the fake's votes as its documentation describes them. */
import { describe, expect, it } from 'vitest';
import {
  addNode,
  bootstrapCluster,
  joinNode,
  replaceNode,
  upgradeCluster,
} from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './members/cluster-with-spare.ts';

type Zones = Readonly<Record<string, string>>;

function withholdVote({ edit }: ClusterWithSpare, zones: Zones): void {
  edit('raft/configuration', ({ data }) => {
    for (const server of data.config.servers) server.voter &&= server.node_id !== 'node4';
  });
  edit('autopilot/state', ({ data }) => {
    data.voters = data.voters.filter(id => id !== 'node4');
    for (const server of Object.values(data.servers)) server.redundancy_zone = zones[server.id] ?? '';
  });
}

const plan = { init: { secret_shares: 5, secret_threshold: 3 }, onKeys() {} };
const options = { timeoutMs: 5000 };
const procedures: Readonly<
  Record<string, (cluster: ClusterWithSpare, withhold: () => void) => Promise<unknown>>
> = {
  addNode({ vault, node, join }, withhold) {
    withhold();
    return addNode(vault, node, join, options);
  },
  replaceNode({ vault, node, join }, withhold) {
    withhold();
    return replaceNode(vault, { oldId: 'node2', node, join }, options);
  },
  async bootstrapCluster({ fake, vault, nodeOf, join }, withhold) {
    withhold();
    const { client_token: token } = await vault.auth.token.create({});
    return await bootstrapCluster(
      fake.nodes.map(({ id }) => nodeOf(id)),
      plan,
      { ...options, ...join, token },
    );
  },
  async upgradeCluster({ fake, vault, node, join }, withhold) {
    await addNode(vault, node, join);
    const restart = ({ id }: { readonly id: string }): void => {
      fake.restart(id);
      if (id === 'node4') withhold();
    };
    return await upgradeCluster(vault.withNodes(fake.nodes.map(({ url }) => url)), { ...join, restart });
  },
};

describe.each(Object.entries(procedures))('%s with a node that gets no vote', (name, run) => {
  async function messageWith(zones: Zones, isDenied = false): Promise<string> {
    const cluster = clusterWithSpare({ flavor: 'vault-2.0' });
    const withhold = (): void => {
      withholdVote(cluster, zones);
      if (isDenied) cluster.fake.faults.on({ path: 'sys/storage/raft/autopilot/state' }).respond(403);
    };
    const { code, message } = await failure(run(cluster, withhold));
    expect(code).toBe('NOT_CONVERGED');
    expect((await cluster.vault.raft.configuration()).servers).toHaveLength(4);
    return message;
  }

  it('names the redundancy zone in which another node votes', async () => {
    const message = await messageWith({ node1: 'a', node2: 'b', node3: 'c', node4: 'b' });
    expect(message).toContain('node4 is a standby of the redundancy zone "b", in which node2 votes');
    // An upgrade is unfinished, and its next run starts from the new votes.
    expect(message.includes('run this again')).toBe(name === 'upgradeCluster');
  });

  it.each([
    ['there are no zones', {}],
    ['its zone has no voter', { node1: 'a', node2: 'b', node3: 'c', node4: 'd' }],
  ])('fails without naming a zone if %s', async (_, zones) => {
    expect(await messageWith(zones)).not.toContain('zone');
  });

  if (name === 'upgradeCluster')
    it("keeps its error if the token cannot read autopilot's state", async () => {
      expect(await messageWith({ node2: 'b', node4: 'b' }, true)).toContain('votes changed during the run');
    });
});

it('joinNode and bootstrapCluster with only the voters succeed beside a standby of a zone, as the error advises', async () => {
  const cluster = clusterWithSpare({ flavor: 'vault-2.0' });
  const { vault, node, nodeOf, join } = cluster;
  withholdVote(cluster, { node2: 'b', node4: 'b' });
  expect((await joinNode(node, { ...join, member: vault })).voter).toBe(false);
  const { client_token: token } = await vault.auth.token.create({});
  const { nodes } = await bootstrapCluster(['node1', 'node2', 'node3'].map(nodeOf), plan, { token });
  expect(nodes.map(({ voter }) => voter)).toEqual([true, true, true]);
});
