/** `examples/service` on the sources, with the libraries of this folder. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import Fastify from 'fastify';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { database } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { freePort } from '../../servers/free-port.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { run } from '../../servers/run-command.ts';
import { startPostgres } from '../../servers/start-postgres.ts';
import { prepareService } from './service.ts';

const folder = mkdtempSync(join(tmpdir(), 'service-'));
let root: VaultClient;
let address: string;

beforeAll(async () => {
  for (const name of ['main.ts', 'main.test.ts', 'package.json'])
    cpSync(`examples/service/${name}`, join(folder, name));
  mkdirSync(join(folder, 'node_modules'));
  for (const [name, place] of Object.entries({
    fastify: 'test/interop/libraries',
    pg: 'test/interop/libraries',
    zod: '.',
  }))
    symlinkSync(resolve(place, 'node_modules', name), join(folder, 'node_modules', name));
  const cluster = await startCluster({ flavor: 'openbao-2.7.2', storage: 'inmem' });
  ({ address } = cluster.first);
  root = new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken });
  return async () => {
    rmSync(folder, { recursive: true });
    await cluster.stop();
  };
});

it('examples/service passes its own tests', { timeout: 300_000 }, async () => {
  const { output } = await run(process.execPath, [
    '--import',
    'tsx',
    '--test-reporter=tap',
    join(folder, 'main.test.ts'),
  ]);
  expect(output).toMatch(/^# pass 2\n# fail 0$/m);
});

it('examples/service queries PostgreSQL, reloads its configuration, and drops its user on exit', {
  timeout: 300_000,
  retry: 0,
}, async () => {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.stop());
  const { roleId, secretId } = await prepareService(root);
  const paths = ['secret/+/common', 'secret/+/orders', 'database/creds/orders'];
  await root.sys.policies.write(
    'service',
    paths.map(path => `path "${path}" { capabilities = ["read"] }`).join('\n'),
  );
  await root.sys.mounts.enable('database', { type: 'database' });
  await database(root).writeConnection('shop', { ...postgres.connection, allowed_roles: ['orders'] });
  const creation_statements = [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`];
  await database(root).writeRole('orders', { db_name: 'shop', creation_statements });
  const [host, port] = postgres.address.split(':');
  await root.kv('secret').write('common', { postgres: { host, port, database: 'postgres' } });
  await root.kv('secret').write('orders', { greeting: 'hello' });

  const PORT = String(await freePort());
  const service = spawn(process.execPath, ['--import', 'tsx', join(folder, 'main.ts')], {
    env: { VAULT_ADDR: address, VAULT_ROLE_ID: roleId, VAULT_SECRET_ID: secretId, PORT },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  onTestFinished(() => void service.kill('SIGKILL'));
  const request = async (path: string, init?: RequestInit) =>
    (await fetch(`http://127.0.0.1:${PORT}${path}`, init)).text();
  const greeting = () => request('/greetings', { method: 'POST', body: 'Ada' });
  const users = () => postgres.sql("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'");
  const patience = { timeout: 120_000, interval: 500 };
  await expect.poll(greeting, patience).toBe('hello, Ada');
  expect(JSON.parse(await request('/database-user'))).toEqual({ name: await users() });
  await root.kv('secret').write('orders', { greeting: 'hi' });
  await expect.poll(greeting, patience).toBe('hi, Ada');
  service.kill('SIGTERM');
  expect(await once(service, 'exit')).toEqual([0, null]);
  await expect.poll(users, patience).toBe('');
});

it('Fastify without an error handler exposes the status and message of a Vault error in its HTTP response', async () => {
  const app = Fastify().get('/', () => root.withToken('revoked').kv('secret').get('orders'));
  expect(await app.inject('/')).toMatchObject({
    statusCode: 403,
    body: expect.stringContaining('permission denied'),
  });
});
