/**
 * Bootstraps a cluster from three empty servers, stops its leader while a service reads, and takes a verified
 * snapshot.
 *
 *   npm run demo                          on the fake, in this process
 *   npm run demo -- --server openbao      on three real OpenBao processes, after `npm run servers`
 *   npm run demo -- --server vault        on three real Vault processes
 */
import { parseArgs } from 'node:util';
import { appRole, openSession } from '@org/vault-lifecycle';
import { bootstrapCluster, findLeader, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { verifySnapshot } from '@org/vault-lifecycle/raft/archive';
import { startServers } from './demo-servers.ts';

const { server = 'fake' } = parseArgs({ options: { server: { type: 'string' } } }).values;
const startedMs = performance.now();
const log = (text: string): void =>
  console.log(`${((performance.now() - startedMs) / 1000).toFixed(1).padStart(4)} s  ${text}`);

await using servers = await startServers(server);
const { nodes, vault } = servers;
log(`Three empty servers run ${servers.what}: ${nodes.map(({ id }) => id).join(', ')}.`);

// A real cluster's shares go to their holders (docs/keys.md), and credentials to the services.
let shares: readonly string[] = [];
const credentials = new Map<string, { role_id: string; secret_id: string }>();

const { nextSteps } = await bootstrapCluster(nodes, {
  init: { secret_shares: 5, secret_threshold: 3 },
  onKeys: ({ keys }) => {
    shares = keys;
    log(`${shares.length} key shares are handed over before anything else happens.`);
  },
  autopilot: { server_stabilization_time: '1s' },
  audit: { file: { type: 'file', options: { file_path: 'discard' } } },
  mounts: { secret: { type: 'kv', options: { version: '2' } } },
  policies: {
    admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
    app: 'path "secret/data/app" { capabilities = ["read"] }',
  },
  appRoles: {
    approle: {
      admin: { token_policies: ['admin'], token_ttl: '20m' },
      app: { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '8h' },
    },
  },
  deliver: ({ role, role_id, secret_id = '' }) => void credentials.set(role, { role_id, secret_id }),
  configure: async root => void (await root.kv('secret').write('app', { greeting: 'hello' })),
  admin: async root =>
    root.withToken((await root.auth.approle().login(credentials.get('admin')!)).client_token),
});
const first = await leader();
log(`They are one cluster, and ${first.id} leads.`);
log('An administrator has logged in, so the root token is revoked.');
for (const step of nextSteps) log(`To do: ${step}`);

await using service = await logIn('app');
const read = async () => (await service.vault.kv('secret').get('app')).metadata.version;
log(`A service logs in with AppRole and reads version ${await read()} of its secret.`);

await servers.machine(first.id).kill();
log(`${first.id} loses power.`);
log(`The service still reads version ${await read()}, and ${(await leader()).id} takes over.`);

await servers.machine(first.id).restart();
await unsealNode(first.vault, shares.slice(2));
log(`${first.id} is back, and three of the shares unseal it.`);

await using admin = await logIn('admin');
const verdict = await verifySnapshot(await admin.vault.raft.snapshot());
if (!verdict.ok) throw new Error('the snapshot is damaged');
log(`A snapshot of ${verdict.archiveBytes} bytes is taken and verified.\n`);

printRow('NODE', 'STATE', 'VERSION');
for (const node of nodes) {
  const { sealed, standby, version = '-' } = await node.vault.sys.health();
  printRow(node.id, sealed ? 'sealed' : standby ? 'standby' : 'active', version);
}

function logIn(role: string) {
  const { role_id, secret_id } = credentials.get(role)!;
  return openSession(vault, appRole({ roleId: role_id, secretId: secret_id }));
}

async function leader() {
  const [address] = (await findLeader(vault, { timeoutMs: 30_000 })).nodes;
  return nodes.find(node => node.vault.nodes[0] === address)!;
}

function printRow(...cells: readonly string[]): void {
  console.log(
    cells
      .map(cell => cell.padEnd(9))
      .join('')
      .trimEnd(),
  );
}
