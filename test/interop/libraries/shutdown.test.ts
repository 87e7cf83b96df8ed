/** Sends SIGTERM to every page and example that handles a signal. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { buildSync } from 'esbuild';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { bundleServicePage } from '../../package/examples/service-page.ts';
import { signalHandlers } from '../../package/examples/signal-handlers.ts';
import { freePort } from '../../servers/free-port.ts';
import { waitUntil } from '../../servers/wait-until.ts';
import { jwtIssuer } from '../../support/logins/jwt-issuer.ts';
import { startKubernetes } from '../../support/logins/kubernetes-stand-in.ts';
import { startServiceOnFake } from '../../unit/node/certificates/tls-service.ts';
import { blockOf, type Shop, startShop } from './shop.ts';

const folder = mkdtempSync(join(tmpdir(), 'shutdown-'));
const patience = { timeout: 60_000, interval: 100 };
const policy = `
  path "secret/*"          { capabilities = ["create", "read", "update", "delete"] }
  path "database/creds/*"  { capabilities = ["read"] }
  path "sys/leases/revoke" { capabilities = ["update"] }`;
let shop: Shop;

beforeAll(() => {
  mkdirSync(join(folder, 'node_modules'));
  for (const [name, place] of Object.entries({
    fastify: 'test/interop/libraries',
    pg: 'test/interop/libraries',
    pino: '.',
    'prom-client': '.',
    zod: '.',
  }))
    symlinkSync(resolve(place, 'node_modules', name), join(folder, 'node_modules', name));
  return () => rmSync(folder, { recursive: true });
});

async function prepare(flavor: Parameters<typeof startShop>[0]): Promise<() => Promise<void>> {
  shop = await startShop(flavor);
  const { root, postgres } = shop;
  await root.sys.policies.write('app', policy);
  await root.sys.auth.enable('approle', { type: 'approle' });
  for (const type of ['service', 'batch']) {
    const role = `auth/approle/role/${type}`;
    await root.write(role, { role_id: type, token_policies: ['app'], token_type: type, token_ttl: '1h' });
    await root.write(`${role}/custom-secret-id`, { secret_id: 'for-the-test' });
  }
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  const [host, port] = postgres.address.split(':');
  const data = { greeting: 'hello', key: 'key', postgres: { host, port, database: 'postgres' } };
  for (const name of ['app', 'common', 'orders', 'deploy'])
    await waitUntil('the KV engine is ready', () => root.kv('secret').write(name, data));
  await root
    .kv('secret')
    .write('shop', { greeting: 'hello', databaseUrl: `postgres://${postgres.address}/postgres` });
  await postgres.sql('CREATE VIEW orders AS SELECT 1 FROM pg_sleep(1); GRANT SELECT ON orders TO shop_users');
  return shop.stop;
}

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Bundles the program with the sources, which starts much faster than loading them file by file. */
function start([file, ...args]: readonly [string, ...string[]], env: Record<string, string> = {}) {
  const outfile = join(folder, 'program.mjs');
  buildSync({
    entryPoints: [file],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    tsconfig: 'tsconfig.json',
    external: ['fastify', 'pg', 'pino', 'prom-client', 'zod'],
  });
  const child = spawn(process.execPath, [outfile, ...args], {
    env: { VAULT_ADDR: shop.address, HOST: '127.0.0.1', ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', piece => {
    output += piece;
  });
  const closed = once(child, 'close');
  return {
    printed: (words: string) => expect.poll(() => output, patience).toContain(words),
    /** Returns the exit code, or the signal if that ended the process. */
    async terminate() {
      child.kill('SIGTERM');
      const [code, signal] = await closed;
      return code ?? signal;
    },
  };
}

const tokens = async (): Promise<number> => (await shop.root.list('auth/token/accessors')).data.keys.length;
const agentToken = async (): Promise<string> =>
  (await shop.root.auth.token.create({ policies: ['app'], ttl: '1h' })).client_token;
const appRoleEnv = (role: string) => ({ VAULT_ROLE_ID: role, VAULT_SECRET_ID: 'for-the-test' });

async function expectCleanExit(file: string, env: Record<string, string>, path: string): Promise<void> {
  const [before, PORT] = [await tokens(), String(await freePort())];
  const service = start([file], { ...env, PORT });
  await expect.poll(async () => (await fetch(`http://127.0.0.1:${PORT}${path}`)).status, patience).toBe(200);
  expect(await service.terminate()).toBe(0);
  expect(await tokens()).toBe(before);
  await expect.poll(shop.users, patience).toBe('');
}

/** Its query takes a second, and the requests are queued on one connection, which is therefore never idle. */
async function runManualsService(): Promise<void> {
  const withAppRole = bundleServicePage('run');
  const withAgent = bundleServicePage('run', code =>
    code
      .replace('{ VaultClient }', '{ tokenMethod, VaultClient }')
      .replace('appRoleFromEnv()', 'tokenMethod(process.env.AGENT_TOKEN)'),
  );
  const queries = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
  for (const [file, env] of [
    [withAppRole, appRoleEnv('service')],
    [withAppRole, appRoleEnv('batch')],
    [withAgent, { AGENT_TOKEN: await agentToken() }],
  ] as const) {
    const [before, port] = [await tokens(), await freePort()];
    const service = start([file], { ...env, PORT: String(port) });
    await expect
      .poll(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).status, patience)
      .toBe(200);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const outcomes = Array.from({ length: 100 }, () =>
      once(get({ host: '127.0.0.1', port, agent }), 'response').then(
        ([response]) => text(response),
        ({ code }) => code,
      ),
    );
    await expect.poll(() => shop.postgres.sql(queries), patience).toBe('1');
    expect(await service.terminate()).toBe(0);
    expect([...new Set(await Promise.all(outcomes))]).toEqual(['hello: 1 orders', 'ECONNREFUSED']);
    expect(await tokens()).toBe(before);
    await expect.poll(shop.users, patience).toBe('');
  }
}

const cases: Record<(typeof signalHandlers)[number], (file: string) => Promise<void>> = {
  'docs/service.md': runManualsService,

  async 'docs/backup.md'(page) {
    await using fake = createFakeVault({ storage: 'raft' });
    fake.seed({
      policies: { backup: 'path "*" { capabilities = ["create", "read", "update"] }' },
      approle: { backup: { role_id: 'backup', secret_id: 'for-the-test', token_policies: ['backup'] } },
    });
    const { url } = await fake.listen();
    const program = blockOf(page, 'SIGTERM').replace('/var/backups/vault', join(folder, 'backups'));
    const schedule = start([saved('backup.ts', program)], { ...appRoleEnv('backup'), VAULT_ADDR: url });
    await schedule.printed('saved');
    expect(await schedule.terminate()).toBe(0);
    expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('backup'))).toEqual([]);
  },

  async 'examples/02-approle-service.ts'(file) {
    await expectCleanExit(file, { ROLE_ID: 'service', SECRET_ID_FILE: saved('id', 'for-the-test') }, '/');
  },

  async 'examples/06-tls-service.ts'() {
    const { fake, service } = await startServiceOnFake();
    const changes: string[] = [];
    fake.onDatabaseUser(({ type }) => void changes.push(type));
    expect(await service.stop()).toBe(0);
    expect(changes).toContain('revoke');
    expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('app'))).toEqual([]);
  },

  async 'examples/07-operator.ts'(file) {
    const request = { id: '1', operation: 'delete', path: 'sys/audit/file' };
    const entry = { time: '2026-01-01T00:00:00Z', type: 'response', auth: {}, request, response: {} };
    const operator = start([file, 'log', saved('audit.log', `${JSON.stringify(entry)}\n`), '--follow']);
    await operator.printed('sys/audit/file');
    expect(await operator.terminate()).toBe(130);
  },

  async 'examples/08-load-test.ts'(file) {
    const secrets = () => shop.root.kv('secret').list('load-test');
    const load = start([file, '--rate', '5', '--seconds', '600'], { VAULT_TOKEN: await agentToken() });
    await expect.poll(secrets, patience).toHaveLength(1);
    expect(await load.terminate()).toBe(0);
    expect(await secrets()).toEqual([]);
  },

  async 'examples/ci-job/with-secrets.ts'(file) {
    const issuer = jwtIssuer();
    await shop.root.sys.auth.enable('jwt', { type: 'jwt' });
    await shop.root.write('auth/jwt/config', { jwt_validation_pubkeys: [issuer.publicPem] });
    const role = { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['vault'], token_policies: ['app'] };
    await shop.root.write('auth/jwt/role/deploy', role);
    const before = await tokens();
    const command =
      "process.on('SIGTERM', () => process.exit(7)); console.log('running'); setTimeout(() => {}, 1e5)";
    const VAULT_ID_TOKEN = issuer.sign({ sub: 'job', aud: ['vault'] });
    const job = start([file, process.execPath, '-e', command], { VAULT_ID_TOKEN });
    await job.printed('running');
    expect(await job.terminate()).toBe(7);
    expect(await tokens()).toBe(before);
  },

  async 'examples/kubernetes/main.ts'(file) {
    await using kubernetes = await startKubernetes();
    await shop.root.sys.auth.enable('kubernetes', { type: 'kubernetes' });
    await shop.root.write('auth/kubernetes/config', kubernetes.config);
    await shop.root.write('auth/kubernetes/role/app', {
      bound_service_account_names: 'app',
      bound_service_account_namespaces: 'default',
      audience: 'vault',
      token_policies: 'app',
    });
    await expectCleanExit(file, { TOKEN_FILE: saved('token', kubernetes.token()) }, '/');
  },

  async 'examples/service/main.ts'(file) {
    for (const role of ['service', 'batch']) await expectCleanExit(file, appRoleEnv(role), '/database-user');
  },
};

describe('on OpenBao', { retry: 0 }, () => {
  beforeAll(() => prepare('openbao-2.7.2'));
  it.each(signalHandlers)('%s cleans up and exits on SIGTERM', file => cases[file](file));
});

describe('on Vault', { retry: 0 }, () => {
  beforeAll(() => prepare('vault-2.0.1'));
  it('the service in docs/service.md cleans up and exits on SIGTERM', runManualsService);
});
