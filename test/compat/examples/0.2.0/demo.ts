/**
 * A cluster from start to end: makes it from three empty servers, revokes the root token, reads a secret as a service, and
 * takes a verified snapshot.
 *
 *   npm run demo                          on the fake, in this process
 *   npm run demo -- --server openbao      on three real OpenBao processes
 *   npm run demo -- --server vault        on three real Vault processes
 */
import { parseArgs } from 'node:util';
import { type AuthMethod, appRole, type InitResult, openSession, VaultClient } from '@org/vault-lifecycle';
import {
  type AppRoleCredentials,
  type BootstrapPlan,
  bootstrapCluster,
  type ClusterNode,
} from '@org/vault-lifecycle/lifecycle';
import { verifySnapshot } from '@org/vault-lifecycle/raft/archive';
import { createFakeCluster } from '@org/vault-lifecycle/testing';
import { flavorIdOf, startCluster } from '../test/servers/index.ts';

const { server = 'fake' } = parseArgs({ options: { server: { type: 'string' } } }).values;
const startedMs = performance.now();
const say = (text: string): void => {
  console.log(`${((performance.now() - startedMs) / 1000).toFixed(2).padStart(6)} s  ${text}`);
};

interface Servers {
  readonly nodes: readonly ClusterNode[];
  /** One client that knows all nodes. */
  readonly vault: VaultClient;
  /** Vault takes audit devices over its API, OpenBao from its configuration. */
  readonly audit: BootstrapPlan['audit'];
  readonly what: string;
  stop(): Promise<void>;
}

const servers = server === 'fake' ? startFake() : await startReal(server);
say(`three servers, started and empty: ${servers.what}`);
try {
  await run(servers);
} finally {
  await servers.stop();
}

async function run({ nodes, vault, audit }: Servers): Promise<void> {
  const credentials = new Map<string, AppRoleCredentials>();
  const logIn = (role: string): AuthMethod => {
    const { role_id = '', secret_id = '' } = credentials.get(role) ?? {};
    return appRole({ roleId: role_id, secretId: secret_id });
  };
  let keys: InitResult | undefined;

  const report = await bootstrapCluster(
    nodes,
    {
      init: { secret_shares: 5, secret_threshold: 3 },
      onKeys: made => {
        keys = made; // store them here; nothing else happens before this returns
      },
      autopilot: { server_stabilization_time: '1s' },
      ...(audit !== undefined && { audit }),
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      policies: {
        admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
        app: 'path "secret/data/app" { capabilities = ["read"] }',
        backup: 'path "sys/storage/raft/snapshot" { capabilities = ["read"] }',
      },
      appRoles: {
        approle: {
          admin: { token_policies: ['admin'], token_ttl: '5m' },
          app: { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '8h' },
          backup: { token_policies: ['backup'], token_ttl: '5m' },
        },
      },
      deliver: made => {
        credentials.set(made.role, made); // store them where the service finds them
      },
      configure: async root => void (await root.kv('secret').write('app', { greeting: 'hello' })),
      admin: async root => {
        const { role_id = '', secret_id = '' } = credentials.get('admin') ?? {};
        return root.withToken((await root.auth.approle().login({ role_id, secret_id })).client_token);
      },
    },
    {
      onEvent: ({ step, status, node = '', detail = '' }) => {
        if (status !== 'started')
          say(`  ${step.padEnd(12)} ${[node, detail].filter(text => text !== '').join('  ')}`);
      },
    },
  );
  say(`${keys?.keys.length} key shares and the root token were stored, and the root token is revoked`);

  const service = await openSession(vault, logIn('app'));
  const { data, metadata } = await service.vault.kv('secret').get('app');
  say(`the service read version ${metadata.version} of its secret: ${Object.keys(data).length} field`);
  await service.close();

  const keeper = await openSession(vault, logIn('backup'));
  const verdict = await verifySnapshot(await keeper.vault.raft.snapshot());
  await keeper.close();
  if (!verdict.ok) throw new Error('the snapshot is damaged');
  say(`a snapshot was taken and verified: index ${verdict.meta.index}, ${verdict.archiveBytes} bytes`);

  console.log();
  console.table(
    report.nodes.map(({ id, state, voter, version }) => ({
      node: id,
      state,
      voter: voter ? 'yes' : 'no',
      version,
    })),
  );
}

function startFake(): Servers {
  const device = { type: 'file', path: 'file', options: { file_path: 'audit.log' } };
  const cluster = createFakeCluster({ nodes: 3, flavor: 'openbao-2.7', audit: [device] });
  const { transport } = cluster;
  // The fake's clock runs faster, so that nobody waits for autopilot.
  const hurry = setInterval(() => cluster.clock.advance(500), 20);
  const addresses = cluster.nodes.map(node => node.url);
  return {
    nodes: cluster.nodes.map(node => ({
      id: node.id,
      vault: new VaultClient({ address: node.url, transport }),
    })),
    vault: new VaultClient({ address: addresses[0] ?? '', nodes: addresses, transport }),
    audit: { file: { type: 'file', options: { file_path: 'file' } } },
    what: 'the fake, OpenBao 2.7',
    stop: async () => clearInterval(hurry),
  };
}

async function startReal(name: string): Promise<Servers> {
  const flavor = flavorIdOf(name === 'vault' ? 'vault-1.21.0' : name === 'openbao' ? 'openbao-2.7.2' : name);
  const cluster = await startCluster({ flavor, nodes: 3, audit: true });
  const addresses = cluster.nodes.map(node => node.address);
  return {
    nodes: cluster.nodes.map(node => ({ id: node.id, vault: new VaultClient({ address: node.address }) })),
    vault: new VaultClient({ address: addresses[0] ?? '', nodes: addresses }),
    audit: { file: { type: 'file', options: { file_path: 'discard' } } },
    what: `${flavor}, real processes`,
    stop: () => cluster.stop(),
  };
}
