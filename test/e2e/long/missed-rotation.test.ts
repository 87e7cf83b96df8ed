import { it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { missRotation } from '../../unit/seal/missed-rotation.ts';

describeOnServers('a node that was down during a keyring rotation', flavor => {
  it('is named in the nextSteps of rotateKeyring, and recovers after two restarts', {
    timeout: 600_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    const { keys: shares, rootToken: token } = await initAndUnseal(cluster);
    const [address = '', ...nodes] = cluster.nodes.map(node => node.address);
    await missRotation({
      vault: new VaultClient({ address, nodes, token }),
      shares,
      stop: index => cluster.nodes[index]?.kill(),
      start: index => cluster.nodes[index]?.start(),
    });
  });
});
