import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { clusterWithSpare } from './cluster-with-spare.ts';

describe('replaceNode', () => {
  it('does not advise wiping the old server if the new node has its raft address', async () => {
    const fake = createFakeCluster({ flavor: 'openbao-2.7', nodes: 3 });
    const { rootToken: token, keys: shares } = fake.initAndUnseal();
    const { id, url } = fake.add();
    const direct = new VaultClient({ address: fake.node('node1').url, transport: fake.transport, token });
    const { servers } = await direct.raft.configuration();
    const reused = servers.find(server => server.node_id === 'node3')?.address;
    fake.kill('node3');
    // No two nodes of the fake share an address, so the transport drops the old member as the servers do.
    const transport: Transport = async request => {
      if (!request.path.endsWith('raft/configuration')) return await fake.transport(request);
      if ((await direct.raft.configuration()).servers.some(server => server.node_id === id))
        await direct.raft.removePeer('node3');
      const listed = (await direct.raft.configuration()).servers.map(server =>
        server.node_id === id ? { ...server, address: reused } : server,
      );
      return await fetchTransport(async () => Response.json({ data: { config: { servers: listed } } }))(
        request,
      );
    };
    const clock = movingClock(fake);
    const vault = new VaultClient({ address: fake.node('node1').url, transport, clock, token });
    const node = { id, vault: vault.withNodes([url]) };
    expect(await replaceNode(vault, { oldId: 'node3', node, join: { shares } })).toMatchObject({
      changed: true,
      plan: { after: { voters: ['node1', 'node2', 'node4'], failuresTolerated: 1 } },
      nextSteps: [],
    });
  });

  it.each([
    ['without stepDown', false, /node1 is the leader; let it step down first/],
    ['if the client knows no other node', true, /^vault: must know all nodes/],
  ])('fails before any write if the old node is the leader, %s', async (_, stepDown, message) => {
    const { fake, vault, node, join, writes } = clusterWithSpare();
    const alone = vault.withNode(fake.node('node1').url);
    const error = await failure(replaceNode(alone, { oldId: 'node1', node, join, stepDown }));
    expect(error.message).toMatch(message);
    expect(writes()).toEqual([]);
  });

  it('fails if the old node becomes the leader meanwhile and the client knows no other node', async () => {
    const { fake, vault, node, join } = clusterWithSpare();
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    const replacing = replaceNode(
      vault.withNode(fake.node('node1').url),
      { oldId: 'node3', node, join, stepDown: true },
      { onProgress: ({ step, id }) => step === 'plan' && id === 'node3' && fake.elect('node3') },
    );
    expect((await failure(replacing)).message).toMatch(/^vault: must know all nodes/);
  });

  it('fails a dry run if the new server is empty and has the ID of a member', async () => {
    const { vault, node, join } = clusterWithSpare();
    const change = { oldId: 'node3', node: { ...node, id: 'node2' }, join };
    const error = await failure(replaceNode(vault, change, { planOnly: true }));
    expect(error.message).toContain('node2 is a member already');
  });

  it.each([
    [false, ['node1', 'node2', 'node4']],
    [true, ['node1', 'node2']],
  ])('plans the new node as a voter unless nonVoter is set (nonVoter: %s)', async (nonVoter, voters) => {
    const { vault, node, join } = clusterWithSpare();
    const change = { oldId: 'node3', node, join: { ...join, nonVoter } };
    expect(await replaceNode(vault, change, { planOnly: true })).toMatchObject({
      changed: false,
      plan: { after: { voters } },
    });
  });

  it('lists the new node as a voter in a dry run, despite nonVoter, if it has already joined as a voter', async () => {
    const { vault, nodeOf, join } = clusterWithSpare();
    const change = { oldId: 'node3', node: nodeOf('node2'), join: { ...join, nonVoter: true } };
    const { plan } = await replaceNode(vault, change, { planOnly: true });
    expect(plan.after.voters).toEqual(['node1', 'node2']);
  });
});
