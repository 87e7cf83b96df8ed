import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { restoreDrill } from '../../../src/lifecycle/rebuild/restore-drill.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import { fileSink, fileSource } from '../../../src/node/files/snapshot-file.ts';
import type { InitResult } from '../../../src/sys/routes.ts';
import { type ServerCluster, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failureOf } from '../../support/failure.ts';

describeOnServers('servers with certificates from a private CA', flavor => {
  it('pass bootstrapCluster, saveSnapshot and restoreDrill if leader_ca_cert is set', {
    timeout: 120_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2, tls: true });
    showLogsIfThisTestFails(cluster);
    const ca = cluster.caPem as string;
    const nodesOf = ({ nodes }: ServerCluster) =>
      nodes.map(node => ({
        id: node.id,
        vault: new VaultClient({ address: node.address, tls: { ca } }),
        restart: () => node.restart(),
      }));
    const nodes = nodesOf(cluster);
    let keys = {} as InitResult;
    const plan = {
      init: { secret_shares: 1, secret_threshold: 1 },
      onKeys: (initResult: InitResult) => {
        keys = initResult;
      },
      autopilot: { server_stabilization_time: '1s' },
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      revokeRootToken: false,
    };
    const path = bootstrapCluster(nodes, { ...plan, join: { leader_ca_cert: '/etc/ca.pem' } });
    expect(await failureOf(path)).toMatchObject({
      message: 'leader_ca_cert: must be a PEM string, not a path',
    });
    const without = await failureOf(bootstrapCluster(nodes, plan, { timeoutMs: 4000 }));
    expect((without as Error).message).toContain('private CA, it needs that as "leader_ca_cert"');
    cluster.hide(...keys.keys, keys.root_token);
    const earlier = { shares: keys.keys, token: keys.root_token };
    await bootstrapCluster(nodes, { ...plan, join: { leader_ca_cert: ca } }, earlier);

    const [address = '', ...others] = cluster.nodes.map(node => node.address);
    const vault = new VaultClient({ address, nodes: others, tls: { ca }, token: keys.root_token });
    await vault.kv('secret').write('app', { greeting: 'hello' });
    const folder = mkdtempSync(join(tmpdir(), 'private-ca-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    await saveSnapshot(vault, fileSink(join(folder, 'raft.snap')));
    // The restored nodes must not reach the cluster that the snapshot was taken from.
    await cluster.stop();

    const report = await restoreDrill({
      source: fileSource(join(folder, 'raft.snap')),
      async start() {
        const servers = await startCluster({
          flavor: flavor.id,
          nodes: 2,
          timing: 'restore',
          tls: cluster.certificateAuthority,
        });
        return { nodes: nodesOf(servers), stop: () => servers.stop() };
      },
      shares: keys.keys,
      join: { leader_ca_cert: ca },
      login: node => node.withToken(keys.root_token),
      canary: async node => (await node.kv('secret').read('app')).data?.['greeting'] === 'hello',
    });
    expect(report.nodes).toHaveLength(2);
  });
});
