import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import {
  type AppRoleCredentials,
  bootstrapCluster,
  findLeader,
  restoreSnapshot,
} from '../../../src/lifecycle/index.ts';
import { keyFile } from '../../../src/node/index.ts';
import { startCluster } from '../../servers/index.ts';
import { startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const clean = { changes: [], conflicts: [], nextSteps: [] };

/** Bootstraps three nodes, and keeps their root token. */
async function environment(name: string, options: Parameters<typeof startCluster>[0]) {
  const cluster = await startCluster({ ...options, nodes: 3 });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster);
  const nodes = cluster.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) }));
  const delivered: AppRoleCredentials[] = [];
  const plan = {
    init: { secret_shares: 3, secret_threshold: 2 },
    keyStore: await keyFile(join(cluster.folder, 'keys.json')),
    mounts: { secret: { type: 'kv-v2' } },
    policies: { admin: everything, app: `# ${name}` },
    appRoles: { approle: { admin: { token_policies: ['admin'] } } },
    deliver: (credentials: AppRoleCredentials) => void delivered.push(credentials),
    async admin(vault: VaultClient) {
      const { role_id, secret_id } = delivered[0] as AppRoleCredentials;
      return vault.withToken((await vault.auth.approle().login({ role_id, secret_id })).client_token);
    },
    revokeRootToken: false,
  };
  const report = await bootstrapCluster(nodes, plan);
  const { root_token: token, keys: shares = [] } = (await plan.keyStore.load()) ?? {};
  const addresses = cluster.nodes.map(({ address }) => address);
  const root = new VaultClient({ address: cluster.first.address, nodes: addresses, token });
  return { cluster, nodes, plan, report, token, shares, root };
}

describeOnServers('bootstrapCluster on three nodes', ({ id: flavor }) => {
  it("rejects another cluster's key store, also after a restore from that cluster, and applies the plan without it", async () => {
    const [production, staging] = await Promise.all([
      environment('production', { flavor }),
      environment('staging', { flavor }),
    ]);
    const { nodes, token, root, shares } = production;
    for (const options of [{ token }, {}]) {
      expect((await failure(bootstrapCluster(nodes, staging.plan, options))).code).toBe('CLUSTER_MISMATCH');
      const { conflicts } = await bootstrapCluster(nodes, staging.plan, { ...options, planOnly: true });
      expect(conflicts).toMatchObject([{ kind: 'cluster', stopsRun: true }]);
    }
    expect(await bootstrapCluster(nodes, production.plan, { planOnly: true })).toMatchObject(clean);

    const snapshot = await new Response(await root.raft.snapshot()).blob();
    await restoreSnapshot(staging.root, () => snapshot.stream(), {
      force: true,
      shares,
      restart: ({ id }) => staging.cluster.node(id).restart(),
    });
    await findLeader(staging.root, { timeoutMs: 60_000 });
    expect(await bootstrapCluster(staging.nodes, production.plan)).toMatchObject({
      conflicts: [],
      nextSteps: [],
    });
    expect((await failure(bootstrapCluster(staging.nodes, staging.plan, { token }))).code).toBe(
      'CLUSTER_MISMATCH',
    );
    const { changes } = await bootstrapCluster(
      staging.nodes,
      { ...staging.plan, keyStore: undefined },
      { token },
    );
    expect(changes).toMatchObject([{ kind: 'policy', name: 'app' }]);
  });

  it('warns in a dry run that child tokens are revoked with the root token, and an orphan survives', async () => {
    const { nodes, plan, root } = await environment('production', { flavor });
    const request = { policies: ['app'], period: '720h' };
    const child = root.withToken((await root.auth.token.create(request)).client_token);
    const orphan = root.withToken((await root.auth.token.create(request, { orphan: true })).client_token);
    const revoking = { ...plan, revokeRootToken: true };
    const { nextSteps } = await bootstrapCluster(nodes, revoking, { planOnly: true });
    expect(nextSteps).toEqual([expect.stringContaining('child tokens')]);

    await bootstrapCluster(nodes, revoking);
    expect((await failure(child.auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
    expect((await orphan.auth.token.lookupSelf()).orphan).toBe(true);
    expect(await bootstrapCluster(nodes, revoking, { planOnly: true })).toMatchObject(clean);
  });

  it('names each node that has not joined ha_storage "raft", until a script has joined it', async () => {
    const postgres = await startPostgres();
    onTestFinished(() => postgres.stop());
    await postgres.sql(
      'CREATE TABLE store (parent_path TEXT COLLATE "C", path TEXT COLLATE "C", key TEXT COLLATE "C", value BYTEA, PRIMARY KEY (path, key))',
    );
    const { nodes, plan, report } = await environment('production', {
      flavor,
      config: node => `
        storage "postgresql" {
          connection_url = "postgres://vault:${postgres.connection.password}@${postgres.address}/postgres?sslmode=disable"
          table = "store"
          skip_create_table = "true"
        }
        ha_storage "raft" {
          path = "${node.folder}/data"
          node_id = "${node.id}"
        }
        listener "tcp" {
          address = "127.0.0.1:${node.apiPort}"
          cluster_address = "127.0.0.1:${node.clusterPort}"
          tls_disable = true
        }
        ${flavor.startsWith('vault') ? 'disable_mlock = true' : ''}
        api_addr = "${node.address}"
        cluster_addr = "${node.clusterAddress}"`,
    });
    const nextSteps = ['node2', 'node3'].map(id => expect.stringMatching(`^${id} at \\S+ has not joined`));
    expect(report.nextSteps).toEqual(nextSteps);
    expect(await bootstrapCluster(nodes, { ...plan, revokeRootToken: true })).toMatchObject({
      rootTokenRevoked: true,
      nextSteps,
    });
    for (const [index, node] of nodes.slice(1).entries()) {
      expect((await bootstrapCluster(nodes, plan, { planOnly: true })).nextSteps).toEqual(
        nextSteps.slice(index),
      );
      await node.vault.raft.join({});
    }
    expect(await bootstrapCluster(nodes, plan)).toMatchObject(clean);
  });
});
