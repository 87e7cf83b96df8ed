import { VaultClient } from '../../../../src/client.ts';
import { createFakeCluster, type FakeCluster } from '../../../../src/testing/index.ts';

/** An unsealed fake cluster, and a client for all its nodes with the root token. */
export function onFake(size = 3): {
  readonly cluster: FakeCluster;
  readonly vault: VaultClient;
  readonly token: string;
} {
  const cluster = createFakeCluster({ nodes: 1, seed: 1 });
  for (let count = 1; count < size; count++) cluster.add();
  const { rootToken: token } = cluster.initAndUnseal();
  const nodes = cluster.nodes.map(({ url }) => url);
  return {
    cluster,
    token,
    vault: new VaultClient({ address: nodes[0] as string, nodes, token, transport: cluster.transport }),
  };
}
