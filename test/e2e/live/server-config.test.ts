import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { startHardenedCluster } from './hardened-cluster.ts';

const awkward = `a"b\\c \${ "}\\n $\${x} %{y} %{ # /* é\u2028\ue123\ufffd🔑 \${`;

describeOnServers('a configuration from renderServerConfig', flavor => {
  it('starts a hardened three-node cluster whose servers report the configured settings', async () => {
    await using cluster = await startHardenedCluster(flavor, { config: { clusterName: awkward } });
    showLogsIfThisTestFails(cluster);
    const vault = cluster.vault.withToken((await cluster.bootstrap()).root_token);

    expect((await vault.raft.configuration()).servers.map(server => server.voter)).toEqual([
      true,
      true,
      true,
    ]);
    expect(cluster.logTails(10_000).match(/unknown or unsupported field.*/g)).toBeNull();
    expect(await vault.read('sys/config/state/sanitized')).toMatchObject({
      data: {
        cluster_name: awkward,
        default_lease_ttl: 3600,
        max_lease_ttl: 720 * 3600,
        enable_ui: false,
        raw_storage_endpoint: false,
        listeners: [{ config: { tls_min_version: 'tls13' } }],
      },
    });
    for (const file of ['audit.log', 'audit-2.log'])
      expect(statSync(join(cluster.first.folder, file)).size).toBeGreaterThan(0);
    await expect(cluster.vault.read('sys/metrics')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  });
});
