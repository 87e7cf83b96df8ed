import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { createFakeCluster } from '../../../../src/testing/index.ts';
import { movingClock } from '../../../support/moving-clock.ts';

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
});
