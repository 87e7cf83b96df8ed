import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { promoteNode } from '../../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

describe('addNode', () => {
  it('changes nothing if the new voter would raise the quorum above the healthy voters', async () => {
    const { vault, node, join, edit, writes } = clusterWithSpare();
    edit('autopilot/state', ({ data }) => {
      for (const server of Object.values(data.servers)) server.healthy = server.id === 'node1';
    });
    expect((await failure(addNode(vault, node, join))).code).toBe('QUORUM_AT_RISK');
    expect(writes()).toEqual([]);
  });

  it.each([
    [40_000, 'ok'],
    [3_600_000, 'NOT_CONVERGED'],
  ])(
    'waits for the setup of an OpenBao standby that takes %i ms, and ends with %s',
    async (setupMs, outcome) => {
      const { fake, vault, node, join } = clusterWithSpare({ nodes: 1 });
      const doneMs = fake.clock.now() + setupMs;
      const transport: Transport = request => {
        const location = `${fake.node('node1').url}${request.path}`;
        const response = request.path.endsWith('host-info')
          ? Response.json({ errors: ['cannot forward local-only request'] }, { status: 400 })
          : request.path.endsWith('ui/mounts') && new Response(null, { status: 307, headers: { location } });
        const isScripted = response && fake.clock.now() < doneMs;
        return (isScripted ? fetchTransport(async () => response) : fake.transport)(request);
      };
      const slow = new VaultClient({ address: fake.node(node.id).url, transport, clock: vault.clock });
      const onProgress = vi.fn();
      const adding = addNode(vault, { ...node, vault: slow }, join, { onProgress });
      expect(
        await adding.then(
          () => 'ok',
          ({ code }) => code,
        ),
      ).toBe(outcome);
      expect(onProgress).toHaveBeenCalledWith(
        expect.objectContaining({ step: 'catch-up', problem: expect.stringContaining('setup') }),
      );
    },
  );

  it('times out if autopilot does not promote the node', async () => {
    const { vault, node, join } = clusterWithSpare();
    await vault.raft.autopilot.configure({ server_stabilization_time: '1h' });
    const error = await failure(addNode(vault, node, join, { timeoutMs: 2000 }));
    expect(error.message).toBe(
      'addNode: not reached within 2 s: node4 does not vote yet. node4 has joined, but may not have caught up; run this again',
    );
  });

  it('advises promoteNode if OpenBao lists the node as a permanent non-voter', async () => {
    const { vault, node, join } = clusterWithSpare();
    await addNode(vault, node, { ...join, nonVoter: true });
    const error = await failure(addNode(vault, node, join, { timeoutMs: 2000 }));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toMatch(/node4 does not vote yet.*call promoteNode/);
    await promoteNode(vault, node.id);
    await addNode(vault, node, join);
  });

  it("reports the timeout if autopilot's state cannot be read afterwards", async () => {
    const { fake, vault, node, join } = clusterWithSpare();
    await addNode(vault, node, { ...join, nonVoter: true });
    const onProgress = ({ step }: { step: string }) => {
      if (step === 'catch-up') fake.faults.on({ path: '/v1/sys/storage/raft/autopilot/state' }).respond(403);
    };
    const error = await failure(addNode(vault, node, join, { timeoutMs: 2000, onProgress }));
    expect(error.message).toContain('node4 does not vote yet. node4 has joined');
  });

  it('times out if the new node is a voter but its applied index stays behind the leader', async () => {
    const { vault, nodeOf, join, edit } = clusterWithSpare();
    const node = nodeOf('node3');
    edit('sys/leader', (body, { origin }) => {
      if (origin === node.vault.nodes[0]) body.raft_applied_index = 1;
    });
    const error = await failure(addNode(vault, node, join, { timeoutMs: 1000 }));
    expect(error.message).toMatch(/node3 is at index 1 of \d\d/);
  });

  it('applies timeoutMs to the join', async () => {
    const { fake, vault, node, join } = clusterWithSpare();
    fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(500);
    const error = await failure(addNode(vault, node, join, { timeoutMs: 1000 }));
    expect(error.message).toContain('joinNode: not reached within 1 s');
  });
});

describe('addNode with a node that becomes a member while the change is planned', () => {
  function hideFromFirstRead({ edit }: ClusterWithSpare, id: string): void {
    let reads = 0;
    edit('raft/configuration', ({ data: { config } }) => {
      if (reads++ === 0) config.servers = config.servers.filter(({ node_id }) => node_id !== id);
    });
  }

  it('waits until a node that joined through retry_join is a voter', async () => {
    const cluster = clusterWithSpare();
    const { vault, node, join } = cluster;
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    await joinNode(node, { ...join, member: vault });
    hideFromFirstRead(cluster, 'node4');
    await addNode(vault, node, {});
    expect((await vault.raft.configuration()).servers.at(-1)).toMatchObject({
      node_id: 'node4',
      voter: true,
    });
  });

  it('rejects an empty server if it was another server that joined under the same ID', async () => {
    const cluster = clusterWithSpare();
    const { vault, node, join, writes } = cluster;
    hideFromFirstRead(cluster, 'node3');
    const error = await failure(addNode(vault, { ...node, id: 'node3' }, join));
    expect(error.message).toMatch(/node3 is a member already, and \S+ is an empty server/);
    expect(writes()).toEqual([]);
  });
});

describe('addNode with an empty server that has the ID of an existing non-voter', () => {
  async function withWipedNonVoter(lastIndex: number | undefined) {
    const cluster = clusterWithSpare();
    const { fake, vault, node, join, edit } = cluster;
    await joinNode(node, { ...join, member: vault });
    fake.wipe('node4');
    edit('autopilot/state', ({ data: { servers } }) => {
      if (lastIndex === undefined) delete servers.node4;
      else Object.assign(servers.node4 ?? {}, { last_index: lastIndex });
    });
    return cluster;
  }

  it('joins the server if that non-voter has never reported a raft index', async () => {
    const { fake, vault, node, join } = await withWipedNonVoter(0);
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    await addNode(vault, node, join);
    expect(fake.node('node4').sealed).toBe(false);
  });

  it.each([
    ['has reported an index', 40],
    ['is unknown to autopilot', undefined],
  ])('rejects the server if that non-voter %s', async (_, lastIndex) => {
    const { vault, node, join } = await withWipedNonVoter(lastIndex);
    expect((await failure(addNode(vault, node, join))).message).toContain('node4 is a member already');
  });
});

describe.each(['openbao-2.7', 'vault-2.0'] as const)(
  'addNode for a member of an idle cluster of %s',
  flavor => {
    it.each(['node1', 'node2'])('resolves through %s only while the member receives writes', async via => {
      const { fake, vault, nodeOf, join } = clusterWithSpare({ flavor });
      const add = () =>
        addNode(vault.withNode(fake.node(via).url), nodeOf('node3'), join, { timeoutMs: 2000 });
      await add();
      fake.clock.advance(5000);
      fake.partition(['node3']);
      expect((await failure(add())).message).toMatch(
        /entries for node3 to 127.0.0.1:8221.*keep the original running.*data directory$/,
      );
    });

    it('resolves for a sole voter, but not for its clone, which leads too', async () => {
      const { vault, nodeOf, join } = clusterWithSpare({ flavor, nodes: 1, seed: 1 });
      const clone = clusterWithSpare({ flavor, nodes: 1, seed: 1, basePort: 9200 });
      clone.edit('sys/leader', body =>
        Object.assign(body, { raft_applied_index: 1000, raft_committed_index: 1000 }),
      );
      await addNode(vault, nodeOf('node1'), join);
      const error = await failure(addNode(vault, clone.nodeOf('node1'), join, { timeoutMs: 1000 }));
      expect(error.message).toContain('node1 does not follow the leader');
    });

    it('warns if the token may not write the entry, which a new node does not need', async () => {
      const { fake, vault, node, join } = clusterWithSpare({ flavor });
      fake.faults.on({ path: 'sys/wrapping/wrap' }).respond(403);
      expect((await addNode(vault, node, join)).nextSteps).toEqual([]);
      const { nextSteps } = await addNode(vault, node, join);
      expect(nextSteps).toEqual([expect.stringContaining('That was not verified')]);
    });

    it('writes the entry on the next leader if the first one dies', async () => {
      const { fake, vault, nodeOf, join } = clusterWithSpare({ flavor });
      await addNode(vault, nodeOf('node3'), join, {
        onProgress: ({ step }) =>
          void (step === 'catch-up' && fake.node('node1').alive && fake.kill('node1')),
      });
      expect(['node2', 'node3']).toContain(fake.leader()?.id);
    });
  },
);
