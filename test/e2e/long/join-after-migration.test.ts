import { expect, it } from 'vitest';
import { migrateSeal } from '../../../src/lifecycle/index.ts';
import type { ServerNode } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { startCuttableCluster } from './cut-requests/cuttable-cluster.ts';
import { expectHealthy } from './cut-requests/expect-healthy.ts';
import { hasLogged } from './cut-requests/plain-node.ts';
import { replaceInPlace } from './cut-requests/replace-in-place.ts';

describeOnServers('a node that replays the log from before a seal migration', flavor => {
  it.for([
    ['shamir', 'transit'],
    ['transit', 'shamir'],
  ] as const)('joins after one from %s to %s', { timeout: 300_000, retry: 0 }, async ([from, to]) => {
    await using cluster = await startCuttableCluster(flavor, { seal: from === 'shamir' ? 'shamir' : 'auto' });
    const { servers, shares, kms, network } = cluster;
    showLogsIfThisTestFails(servers, 25);
    const vault = cluster.client();
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    for (let entry = 0; entry < 3000; entry++) await vault.write('cubbyhole/entry', { entry });
    const newSeal = to === 'shamir' ? '' : kms.seal('unseal');
    await migrateSeal(cluster.clients(), {
      backup: false,
      from,
      to,
      shares,
      async restart({ id }, { keepPreviousSeal }) {
        cluster.configure(servers.node(id), keepPreviousSeal ? kms.seal('unseal', to === 'shamir') : newSeal);
        await servers.node(id).restart();
      },
    });

    const leader = await cluster.leader();
    const node = servers.nodes.find(other => other !== leader) as ServerNode;
    // The leader sends 64 entries at a time, so the node has the previous seal's records for several seconds.
    network.delayMs = (...ends) => (ends.includes(node.id) ? 100 : 0);
    await replaceInPlace(cluster, node);
    network.heal();
    const keepsStatus = flavor.product === 'vault' && to === 'shamir';
    expect(hasLogged(node, keepsStatus ? 'failed to read master key' : 'seal type does not match')).toBe(
      true,
    );
    await expectHealthy(cluster, shares);
  });
});
