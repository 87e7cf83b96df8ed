import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { VaultClient } from '@org/vault-lifecycle';
import { database } from '@org/vault-lifecycle/engines';
import { createFakeVault, type FakeVault } from '@org/vault-lifecycle/testing';

const policy = `
  path "secret/+/common"       { capabilities = ["read"] }
  path "secret/+/orders"       { capabilities = ["read"] }
  path "database/creds/orders" { capabilities = ["read"] }`;

/** The pool connects at its first query, so these tests need no PostgreSQL. */
async function start(fake: FakeVault, context: TestContext, orders: Record<string, string | number>) {
  fake.seed({
    kv: { 'secret/common': { postgres: { host: 'db.invalid', database: 'shop' } }, 'secret/orders': orders },
    policies: { app: policy },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
  });
  const root = new VaultClient(fake.clientOptions);
  await root.sys.mounts.enable('database', { type: 'database' });
  await database(root).writeConnection('shop', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db.invalid/shop',
    allowed_roles: ['orders'],
  });
  await database(root).writeRole('orders', {
    db_name: 'shop',
    creation_statements: ['CREATE ROLE "{{name}}"'],
  });

  const { url } = await fake.listen();
  const service = spawn(process.execPath, ['--import', 'tsx', `${import.meta.dirname}/main.ts`], {
    env: { VAULT_ADDR: url, VAULT_ROLE_ID: 'app', VAULT_SECRET_ID: 'app-secret', PORT: '0' },
  });
  context.after(() => service.kill('SIGKILL'));
  const errors = text(service.stderr);
  const lines = createInterface(service.stdout)[Symbol.asyncIterator]();
  async function logged(pattern: RegExp): Promise<string> {
    const { done, value } = await lines.next();
    if (done) assert.fail(await errors);
    return pattern.exec(value)?.[0] ?? (await logged(pattern));
  }
  return { root, service, exited: once(service, 'exit'), errors, logged };
}

const listening = /(?<=listening at )[^"]+/;
const tokens = (fake: FakeVault) => fake.inspect.tokens().filter(({ policies }) => policies.includes('app'));

test('it outlasts a bad update, answers the running request after SIGTERM, and revokes its token', async context => {
  await using fake = createFakeVault();
  const { root, service, exited, logged } = await start(fake, context, { greeting: 'hello' });
  const url = await logged(listening);
  await root.kv('secret').write('orders', { greeting: 42 });
  await logged(/greeting must be a string/);
  assert.equal((await fetch(`${url}/readyz`)).status, 200);

  const headers = { expect: '100-continue', 'content-type': 'text/plain' };
  const running = request(`${url}/greetings`, { method: 'POST', agent: false, headers });
  await once(running, 'continue');
  service.kill('SIGTERM');
  await logged(/stopping/);
  assert.equal(tokens(fake).length, 1);

  const [response] = await once(running.end('Ada'), 'response');
  assert.equal(await text(response), 'hello, Ada');
  assert.deepEqual(await exited, [0, null]);
  assert.equal(tokens(fake).length, 0);
});

test('with a wrong field it does not start, and leaves no token', async context => {
  await using fake = createFakeVault();
  const { exited, errors } = await start(fake, context, { greeting: 42 });
  assert.deepEqual(await exited, [1, null]);
  assert.match(await errors, /greeting must be a string \(secret\/orders\)/);
  assert.equal(tokens(fake).length, 0);
});
