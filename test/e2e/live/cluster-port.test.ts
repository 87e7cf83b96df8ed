import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { addNode } from '../../../src/lifecycle/members/add-node.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

describeOnServers('a node whose cluster port is in use when it joins', flavor => {
  it('fails addNode with an error that names cluster_addr, and joins after its disk is wiped', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2 });
    showLogsIfThisTestFails(cluster);
    const { first } = cluster;
    const second = cluster.node('node2');
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [first] });
    const vault = new VaultClient({ address: first.address, token });
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    const node = { id: second.id, vault: new VaultClient({ address: second.address }) };
    const { host, port } = new URL(second.clusterAddress);
    const squatter = createServer(socket => socket.destroy()).listen(Number(port), '127.0.0.1');
    onTestFinished(() => void squatter.close());
    await once(squatter, 'listening');

    const error = await failure(addNode(vault, node, { shares }, { timeoutMs: 8000 }));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toContain(`cluster_addr, ${host}`);
    expect(second.logTail()).toContain('error starting listener');

    squatter.close();
    await second.kill();
    rmSync(second.dataDir, { recursive: true });
    mkdirSync(second.dataDir);
    await second.start();
    await addNode(vault, node, { shares });
    expect((await vault.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true]);
  });
});
