/**
 * Takes a verified backup of a cluster, restores it on a throw-away server, unseals that with the key shares,
 * and reads a value there. With real data, that server must reach nothing but its KMS, because it would
 * revoke and rotate credentials in production's databases.
 *
 *   npx tsx examples/04-backup.ts                       on the fake, in this process
 *   npx tsx examples/04-backup.ts --server openbao      on real servers, `vault` too; only in a clone
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { VaultClient } from '@org/vault-lifecycle';
import {
  backupSchedule,
  bootstrapCluster,
  type ClusterNode,
  type DrillNode,
  findGoodBackup,
  restoreDrill,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder } from '@org/vault-lifecycle/node';
import { createFakeCluster } from '@org/vault-lifecycle/testing';

const { server = 'fake' } = parseArgs({ options: { server: { type: 'string' } } }).values;

/** The capabilities for a backup, and for the canary that the drill reads. */
const backupPolicy = `
path "sys/storage/raft/snapshot"  { capabilities = ["read"] }
path "secret/data/ops/*"          { capabilities = ["create", "read", "update"] }
path "secret/data/app"            { capabilities = ["read"] }
`;

interface Servers {
  readonly nodes: readonly DrillNode[];
  /** A client that knows all nodes. */
  readonly vault: VaultClient;
  stop(): Promise<void>;
}

const start = server === 'fake' ? startFake : startReal;
const folder = mkdtempSync(join(tmpdir(), 'backups-'));
const cluster = await start(3);
try {
  const { keys, token } = await createCluster(cluster.nodes);
  const vault = cluster.vault.withToken(token);

  // In production this runs all the time, also on several machines: only the holder of the lease takes a
  // backup.
  const store = backupFolder(folder);
  await using backups = backupSchedule(vault, {
    store,
    everyMs: 6 * 3_600_000,
    keep: { last: 4, daily: 7, weekly: 5, monthly: 12 },
    lease: { mount: 'secret', path: 'ops/backup-lease' },
  });
  for await (const event of backups.events) {
    if (event.type === 'failed') throw new Error(event.message);
    if (event.type !== 'saved') continue;
    const { snapshot, bytes, index, leader } = event.manifest;
    console.log(`saved and verified: ${snapshot}, ${bytes} bytes, raft index ${index}, from ${leader}`);
    break;
  }
  await backups.close();
  console.log(`in the folder: ${readdirSync(folder).join(', ')}`);

  const { manifest, nextSteps } = await findGoodBackup(store);
  if (nextSteps) throw new Error(nextSteps.join('\n'));
  const report = await restoreDrill(
    {
      source: () => store.read(manifest.snapshot),
      start: () => start(1),
      shares: keys.slice(0, 2),
      login: node => node.withToken(token),
      canary: async node => (await node.kv('secret').get('app')).data['greeting'] === 'hello',
    },
    { onStep: step => console.log(`  ${step}`) },
  );
  console.log(
    `restored on a throw-away server: the shares decrypt the checksums ` +
      `(${report.snapshot.sealedSums}) and unseal the server, ` +
      `and the value is there; ${(report.recoveryMs / 1000).toFixed(1)} s in all`,
  );
  printNextSteps(report);
} finally {
  await cluster.stop();
  rmSync(folder, { recursive: true });
}

function printNextSteps({ nextSteps = [] }: { readonly nextSteps?: readonly string[] }): void {
  for (const step of nextSteps) console.log(`next: ${step}`);
}

async function createCluster(
  nodes: readonly ClusterNode[],
): Promise<{ keys: readonly string[]; token: string }> {
  let keys: readonly string[] = [];
  let token = '';
  const report = await bootstrapCluster(nodes, {
    init: { secret_shares: 3, secret_threshold: 2 },
    onKeys: created => {
      keys = created.keys; // store them here
    },
    autopilot: { server_stabilization_time: '1s' },
    mounts: { secret: { type: 'kv', options: { version: '2' } } },
    policies: { backup: backupPolicy },
    async configure(root) {
      await root.kv('secret').write('app', { greeting: 'hello' });
      // An orphan token, because revoking the root token also revokes its children.
      const created = await root.auth.token.create({ policies: ['backup'], period: '24h', no_parent: true });
      token = created.client_token;
    },
  });
  printNextSteps(report);
  return { keys, token };
}

async function startFake(count: number): Promise<Servers> {
  const fake = createFakeCluster({ nodes: count, flavor: 'openbao-2.7' });
  // The fake's clock runs faster, so that nobody waits for a restore.
  const fastForward = setInterval(() => fake.clock.advance(250), 20);
  const [address = '', ...others] = fake.nodes.map(node => node.url);
  const vault = new VaultClient({ address, nodes: others, transport: fake.transport });
  return {
    vault,
    nodes: fake.nodes.map(({ id, url }) => ({
      id,
      vault: vault.withNode(url),
      async restart() {
        fake.kill(id);
        fake.restart(id);
      },
    })),
    stop: async () => clearInterval(fastForward),
  };
}

async function startReal(count: number): Promise<Servers> {
  const { flavorIdOf, startCluster } = await import('../test/servers/index.ts');
  const name = { openbao: 'openbao-2.7.2', vault: 'vault-1.21.4' }[server] ?? server;
  const real = await startCluster({ flavor: flavorIdOf(name), nodes: count, timing: 'restore' });
  const [address = '', ...others] = real.nodes.map(node => node.address);
  const vault = new VaultClient({ address, nodes: others });
  return {
    vault,
    nodes: real.nodes.map(node => ({
      id: node.id,
      vault: vault.withNode(node.address),
      restart: () => node.restart(),
    })),
    stop: () => real.stop(),
  };
}
