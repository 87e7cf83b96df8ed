import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, plainRequest, startCluster, waitUntil } from '../../servers/index.ts';
import { startInfluxStandIn } from '../../servers/start-influx-stand-in.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

describeOnServers('a request during which the leader panics', flavor => {
  // The Vault that the tests build has no database plugins.
  it.skipIf(flavor.source === 'go').each([
    ['the default headers', ''],
    ['another Cache-Control', 'custom_response_headers {\n"default" = { "Cache-Control" = ["no-cache"] }\n}'],
  ])('fails alike at every node, with %s', async (_, extraListener) => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, extraListener });
    showLogsIfThisTestFails(cluster);
    const { rootToken: token } = await initAndUnseal(cluster);
    const vault = new VaultClient({ address: cluster.first.address, token });
    // The InfluxDB plugin panics if its database has gone away since it connected.
    {
      await using database = await startInfluxStandIn();
      await vault.sys.mounts.enable('database', { type: 'database' });
      await vault.write('database/config/influx', {
        plugin_name: 'influxdb-database-plugin',
        allowed_roles: '*',
        host: '127.0.0.1',
        port: database.port,
        username: 'root',
        password: 'root',
      });
      await vault.write('database/roles/app', { db_name: 'influx' });
    }
    const messages: string[] = [];
    for (const node of cluster.nodes) {
      const { id, address } = node;
      await waitUntil(`${id} has the role`, async () => {
        return (await plainRequest(node, 'GET', 'database/roles/app', { token })).status === 200;
      });
      const error = await new VaultClient({ address, token })
        .read('database/creds/app')
        .catch(error => error);
      expect(error).toMatchObject({ code: 'NETWORK', unsent: false, attempts: 1 });
      messages.push(error.message);
    }
    expect(messages.filter(message => message.includes('panic'))).toHaveLength(2);
  });
});
