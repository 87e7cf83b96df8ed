import { setTimeout as sleep } from 'node:timers/promises';
import { it } from 'vitest';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import { type FlavorId, initAndUnseal, selectedFlavors, startCluster } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';
import { fromOpenbao26, fromVault121 } from '../../unit/testing/cluster/mixed-versions.ts';

const servers: Readonly<Record<FakeFlavor, FlavorId>> = {
  'openbao-2.7': 'openbao-2.7.2',
  'openbao-2.6': 'openbao-2.6.2',
  'vault-2.0': 'vault-2.0.1',
  'vault-1.21': 'vault-1.21.4',
};

it.for([
  ['openbao-2.6.2', 'openbao-2.7.2', fromOpenbao26],
  ['vault-1.21.4', 'vault-2.0.1', fromVault121],
] as const)(
  'a cluster during an upgrade from %s to %s behaves like the fake',
  { timeout: 600_000 },
  async ([from, to, steps], { skip }) => {
    skip(!selectedFlavors().includes(from), `runs with ${from}`);
    await installServer(to);
    await using cluster = await startCluster({ flavor: from, nodes: 3 });
    const { rootToken, keys } = await initAndUnseal(cluster);
    await steps({
      token: rootToken,
      key: keys[0] as string,
      fetchOf: id => (path, init) => fetch(`${cluster.node(id).address}${path}`, init),
      async restart(id, flavor) {
        const node = cluster.node(id);
        await node.kill();
        node.install(servers[flavor]);
        await node.start();
      },
      passTime: sleep,
    });
  },
);
