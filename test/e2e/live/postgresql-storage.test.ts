import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { plainRequest, startCluster, unsealWith, waitUntil } from '../../servers/index.ts';
import { startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

/** A link to the active node's cluster port that delays what it sends, such as cache invalidations. */
async function slowLink() {
  const link = { lagMs: 0, toPort: 0, port: 0 };
  const server = createServer(standby => {
    const active = connect(link.toPort, '127.0.0.1');
    for (const socket of [standby, active]) socket.on('error', () => {});
    standby.pipe(active);
    active.on('data', bytes => setTimeout(() => standby.write(bytes), link.lagMs));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  link.port = (server.address() as AddressInfo).port;
  return link;
}

describeOnServer('openbao-2.7.2', 'a lagging standby on PostgreSQL storage', ({ id: flavor }) => {
  it("causes no stale read for the client that wrote, or for a client with reads: 'leader'", async () => {
    const postgres = await startPostgres();
    onTestFinished(() => postgres.stop());
    const link = await slowLink();
    const start = () =>
      startCluster({
        flavor,
        nodes: 2,
        config(node, [first]) {
          link.toPort = first?.clusterPort ?? 0;
          return `
            storage "postgresql" {
              connection_url = "postgres://vault:${postgres.connection.password}@${postgres.address}/postgres?sslmode=disable"
              ha_enabled = "true"
            }
            listener "tcp" {
              address = "127.0.0.1:${node.apiPort}"
              cluster_address = "127.0.0.1:${node.clusterPort}"
              tls_disable = true
            }
            api_addr = "${node.address}"
            cluster_addr = "${node === first ? `https://127.0.0.1:${link.port}` : node.clusterAddress}"`;
        },
      });
    // Both nodes create the tables at their first start, and one can lose that race.
    await using cluster = await start().catch(start);
    showLogsIfThisTestFails(cluster);
    const [active, standby] = [cluster.first, cluster.node('node2')];
    const { sys } = new VaultClient({ address: active.address });
    const { keys, root_token: token } = await sys.init({ secret_shares: 1, secret_threshold: 1 });
    await unsealWith(active, keys);
    await waitUntil(
      'node1 is active',
      async () => (await plainRequest(active, 'GET', 'sys/health')).status === 200,
    );
    const direct = new VaultClient({ address: active.address, token });
    await direct.sys.mounts.enable('plain', { type: 'kv' });
    for (const path of ['own', 'other']) await direct.kv1('plain').write(path, { value: 'old' });
    await unsealWith(standby, keys);
    const client = () => new VaultClient({ address: standby.address, token });
    const headers = { 'X-Vault-No-Request-Forwarding': 'true' };
    for (const path of ['own', 'other']) {
      const cached = () => client().send({ route: `GET /plain/${path}`, headers });
      await waitUntil('node2 serves reads', () => cached().then(Boolean, () => false));
    }
    link.lagMs = 1500;

    // The same client writes through the active node and reads at the standby, as a load balancer may arrange.
    const writer = new VaultClient({ address: active.address, token });
    await writer.kv1('plain').write('own', { value: 'new' });
    expect(await writer.withNodes([standby.address]).kv1('plain').read('own')).toEqual({ value: 'new' });

    await direct.kv1('plain').write('other', { value: 'new' });
    expect(await client().withReads('leader').kv1('plain').read('other')).toEqual({ value: 'new' });
  });
});
