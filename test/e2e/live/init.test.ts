import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import { initCluster } from '../../../src/lifecycle/bootstrap/init-cluster.ts';
import { type ServerNode, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failureOf } from '../../support/failure.ts';

const timeout = 60_000;
const clientOf = (node: ServerNode): VaultClient => new VaultClient({ address: node.address });
const init = { secret_shares: 1, secret_threshold: 1 };

describeOnServers('initCluster', flavor => {
  it('throws INIT_HALF_DONE for a node that was killed during initialization', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, timing: 'product' });
    showLogsIfThisTestFails(cluster);
    const node = cluster.first;
    const vault = clientOf(node);
    const lost = failureOf(vault.sys.init(init));
    await waitUntil('raft has begun', async () => /entering follower state/i.test(node.logTail(200)));
    await node.kill();
    expect(isVaultError(await lost, 'NETWORK')).toBe(true);
    await node.start();
    const error = await failureOf(initCluster({ id: 'node1', vault }, init, { onKeys: () => {} }));
    expect(isVaultError(error, 'INIT_HALF_DONE'), String(error)).toBe(true);
  });

  it('throws INIT_RESULT_LOST if the request times out and the server completes it', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, timing: 'product' });
    showLogsIfThisTestFails(cluster);
    const vault = clientOf(cluster.first);
    let first = true;
    const cut = new VaultClient({
      address: cluster.first.address,
      transport: async request => {
        const { nodeTransport } = await import('../../../src/node/transport/node-transport.ts');
        const timesOut = first && request.path === '/v1/sys/init';
        first &&= !timesOut;
        return await nodeTransport()(timesOut ? { ...request, timeoutMs: 300 } : request);
      },
    });
    const error = await failureOf(initCluster({ id: 'node1', vault: cut }, init, { onKeys: () => {} }));
    expect(isVaultError(error, 'INIT_RESULT_LOST'), String(error)).toBe(true);
    expect(await vault.sys.sealStatus()).toMatchObject({ initialized: true, sealed: true });
  });
});
