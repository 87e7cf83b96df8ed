import { describe, expect, it } from 'vitest';
import { type JoinPlan, joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import type { RaftServer } from '../../../../src/raft/routes.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const unseal = { path: '/v1/sys/unseal' };
const autoUnseal = { seal: { type: 'transit', key: 'unseal' } } as const;

function joinSpare(
  { vault, node, join }: ClusterWithSpare,
  plan: Partial<JoinPlan> = {},
): Promise<RaftServer> {
  return joinNode(node, { ...join, member: vault, ...plan });
}

describe('joinNode', () => {
  it('rejects a path as leader_ca_cert before any request', async () => {
    const cluster = clusterWithSpare({ nodes: 1 });
    const error = await failure(joinSpare(cluster, { tls: { leader_ca_cert: '/etc/ca.pem' } }));
    expect(error.message).toBe('leader_ca_cert: must be a PEM string, not a path');
    expect(cluster.sent).toEqual([]);
  });

  it('fails, and points to the option "shares", if the node needs key shares and none were given', async () => {
    const error = await failure(joinSpare(clusterWithSpare({ nodes: 1 }), { shares: undefined }));
    expect(error.message).toContain('waits for key shares of the cluster; give them as "shares"');
  });

  it('advises wiping a Vault node that was removed from its cluster', async () => {
    const cluster = clusterWithSpare({ flavor: 'vault-2.0' });
    await cluster.vault.raft.removePeer('node3');
    cluster.fake.clock.advance('10s');
    const error = await failure(joinSpare({ ...cluster, node: cluster.nodeOf('node3') }));
    expect(error.message).toContain('was removed from its cluster; wipe its data directory');
  });

  it('throws INIT_HALF_DONE for a node that was stopped during an earlier join', async () => {
    const cluster = clusterWithSpare({ nodes: 1 });
    cluster.fake.faults.on(unseal).respond(500, { errors: ['cluster already has state'] });
    expect(await failure(joinSpare(cluster))).toMatchObject({
      code: 'INIT_HALF_DONE',
      message: expect.stringContaining('join'),
      cause: { status: 500 },
    });
  });

  it('requests a new raft join challenge if the leader has lost the first one', async () => {
    const cluster = clusterWithSpare({ nodes: 1 });
    const errors = ['no expected answer for the server id provided'];
    cluster.fake.faults.on(unseal).respond(400, { errors }).times(1);
    expect(await joinSpare(cluster)).toMatchObject({ node_id: 'node2' });
  });

  it('submits no share after the node has rejected the join request as invalid', async () => {
    const cluster = clusterWithSpare({ nodes: 1 });
    await cluster.node.vault.raft.join({ leader_api_addr: cluster.fake.node('node1').url });
    cluster.fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(400);
    expect((await failure(joinSpare(cluster))).code).toBe('INVALID_REQUEST');
    expect(cluster.writes()).toEqual(['join', 'join']);
  });

  it.each(['node1', 'node2'])('joins node2 to node1 even if %s reports no cluster_id', async id => {
    const cluster = clusterWithSpare({ nodes: 1 });
    cluster.edit('sys/seal-status', (status, { origin }) => {
      if (origin === cluster.fake.node(id).url) delete status.cluster_id;
    });
    expect(await joinSpare(cluster)).toMatchObject({ node_id: 'node2' });
  });

  it('sends no response to a raft join challenge if the node is already a member and only needs unsealing', async () => {
    const cluster = clusterWithSpare({ flavor: 'vault-2.0' });
    cluster.fake.restart('node3');
    await joinSpare({ ...cluster, node: cluster.nodeOf('node3') });
    expect(cluster.writes()).not.toContain('answer');
  });
});

describe.each([
  ['key shares', {}],
  ['auto-unseal', autoUnseal],
])('a joining node with %s that stays sealed', (_, options) => {
  /** `list` changes the members once the node has joined, because no two nodes of the fake share an ID. */
  function staysSealed(list: (members: RaftServer[], joined: RaftServer) => RaftServer[]): ClusterWithSpare {
    const cluster = clusterWithSpare({ ...options, nodes: 1, timing: { joinUnsealMs: 3_600_000 } });
    cluster.edit('raft/configuration', ({ data: { config } }) => {
      const [first, joined] = config.servers;
      if (first && joined) config.servers = list([first], joined);
    });
    return cluster;
  }

  it('makes joinNode fail within seconds if it has taken the raft address of a member', async () => {
    const cluster = staysSealed((members, { address }) => members.map(member => ({ ...member, address })));
    const startedMs = cluster.fake.clock.now();
    const error = await failure(joinSpare(cluster));
    expect(error.message).toMatch(/raft address of the member node1 changed.*repair this now/);
    expect(cluster.fake.clock.now() - startedMs).toBeLessThan(10_000);
  });

  it('makes joinNode wait 15 s for a background join before it reports that the cluster does not list the node', async () => {
    const cluster = staysSealed(members => members);
    const startedMs = cluster.fake.clock.now();
    const error = await failure(joinSpare(cluster));
    expect(error.message).toMatch(/does not list node2 \(.*\); it has node1 at .*Leave its data alone/);
    expect(cluster.fake.clock.now() - startedMs).toBeGreaterThanOrEqual(15_000);
  });
});

describe('joinNode with an empty server that has the ID of an existing member', () => {
  /** The leader lists node3 at `apiAddress`. `lastEcho` returns its heartbeat at each poll, or nothing to unlist it. */
  function withWipedMember(
    lastEcho: (poll: number, cluster: ClusterWithSpare) => Promise<string> | string | undefined,
    apiAddress?: string,
  ): ClusterWithSpare {
    const original = clusterWithSpare();
    const cluster = { ...original, node: original.nodeOf('node3') };
    const { url, clusterAddress } = cluster.fake.node('node3');
    cluster.fake.wipe('node3');
    let polls = 0;
    cluster.edit('sys/ha-status', async body => {
      const last_echo = await lastEcho(polls++, cluster);
      const member = {
        api_address: apiAddress ?? url,
        cluster_address: `https://${clusterAddress}`,
        last_echo,
      };
      const nodes = last_echo === undefined ? [] : [member];
      Object.assign(body, { nodes, data: { nodes } });
    });
    return cluster;
  }

  const elsewhere = 'http://127.0.0.1:9200';
  const echoAt = (second: number): string => new Date(second * 1000).toISOString();

  it.each<[string, Parameters<typeof withWipedMember>]>([
    ['sends no new heartbeat', [() => echoAt(0), elsewhere]],
    ['is not in sys/ha-status', [() => undefined]],
    ['leaves sys/ha-status', [poll => (poll === 0 ? echoAt(0) : undefined), elsewhere]],
    ["has sent its heartbeats from the server's own address", [poll => echoAt(poll)]],
  ])('joins the server if that member %s', async (_, scenario) => {
    const cluster = withWipedMember(...scenario);
    await joinSpare(cluster);
    expect(cluster.fake.node('node3').sealed).toBe(false);
  });

  it("joins the server if the member's new heartbeats come from the server itself, after retry_join", async () => {
    const cluster = withWipedMember(async (poll, { fake, node }) => {
      await node.vault.raft.join({ leader_api_addr: fake.node('node1').url });
      return echoAt(poll);
    }, elsewhere);
    await joinSpare(cluster);
    expect(cluster.fake.node('node3').sealed).toBe(false);
  });
});

describe('joinNode, while it waits for the node to unseal after the last share,', () => {
  /** Reads of the configuration fail from the first share until just before the node unseals. */
  function withFailingRead(status: number, message: string): ClusterWithSpare {
    const cluster = clusterWithSpare({ nodes: 1, timing: { joinUnsealMs: 3500 } });
    cluster.edit('sys/unseal', () =>
      cluster.fake.faults
        .on({ path: '/v1/sys/storage/raft/configuration' })
        .respond(status, { errors: [message] })
        .until('3400ms'),
    );
    return cluster;
  }

  it('succeeds if a read of the raft configuration briefly fails with 503 "Vault is sealed"', async () => {
    expect(await joinSpare(withFailingRead(503, 'Vault is sealed'))).toMatchObject({ node_id: 'node2' });
  });

  it('fails with PERMISSION_DENIED if the token may not read the raft configuration', async () => {
    const error = await failure(joinSpare(withFailingRead(403, 'permission denied')));
    expect(error.code).toBe('PERMISSION_DENIED');
  });
});

describe('joinNode succeeds despite a change of the raft address', () => {
  it('of the joining node, which was a member before', async () => {
    const original = clusterWithSpare();
    const cluster = { ...original, node: original.nodeOf('node3') };
    cluster.fake.wipe('node3');
    cluster.edit('raft/configuration', ({ data: { config } }) => {
      if (!cluster.writes().includes('unseal'))
        Object.assign(config.servers[2] ?? {}, { address: 'old:8201' });
    });
    await joinSpare(cluster);
    expect(cluster.fake.node('node3').sealed).toBe(false);
  });

  it('of another member, while the joining node is listed and still sealed', async () => {
    const cluster = clusterWithSpare({ nodes: 1, timing: { joinUnsealMs: 3500 } });
    cluster.edit('raft/configuration', ({ data: { config } }) => {
      const [first, joined] = config.servers;
      if (first && joined) first.address = 'new:8201';
    });
    await joinSpare(cluster);
    expect(cluster.fake.node('node2').sealed).toBe(false);
  });
});
