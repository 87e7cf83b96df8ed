import { it } from 'vitest';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { operate } from '../../unit/lifecycle/survey/operator-example.ts';

describeOnServers('07-operator', flavor => {
  it('does every job and prints no secret', { timeout: 300_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'product' });
    const { rootToken: token, keys } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    await operate({
      folder: cluster.folder,
      token,
      addresses: cluster.nodes.map(({ address }) => address),
      keys: keys.slice(0, 2),
      sealAll: () => Promise.all(cluster.nodes.map(node => node.restart())),
    });
  });
});
