import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { VaultClient } from '@org/vault-lifecycle';
import { passwordPolicies } from '@org/vault-lifecycle/engines';
import { createFakeVault, type FakeVault } from '@org/vault-lifecycle/testing';

const policy = `
path "secret/data/app/db" { capabilities = ["read"] }
path "secret/data/app/admin" { capabilities = ["create", "update"] }
path "sys/policies/password/app/generate" { capabilities = ["read"] }`;

/** Starts the production build, and returns its URL. */
async function start(context: TestContext, fake: FakeVault): Promise<string> {
  fake.seed({
    policies: { app: policy },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
    kv: { 'secret/app/db': { user: 'shop', password: 'hunter2' } },
  });
  const login = {
    VAULT_ADDR: (await fake.listen()).url,
    VAULT_ROLE_ID: 'app',
    VAULT_SECRET_ID: 'app-secret',
  };
  const next = spawn(
    process.execPath,
    ['node_modules/next/dist/bin/next', 'start', '-H', '127.0.0.1', '-p', '0'],
    {
      env: { ...login, NODE_ENV: 'production', NEXT_TELEMETRY_DISABLED: '1' },
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  context.after(() => next.kill());
  let url = '';
  for await (const line of createInterface(next.stdout)) {
    url ||= /http:\/\/127\.0\.0\.1:\d+/.exec(line)?.[0] ?? '';
    if (line.includes('Ready')) break;
  }
  return url;
}

test('ten visitors cost one login and one read, and none gets the password', async context => {
  await using fake = createFakeVault();
  const url = await start(context, fake);
  for (const html of await Promise.all(Array.from({ length: 10 }, async () => (await fetch(url)).text()))) {
    assert.match(html, /The database user is shop\./);
    assert.doesNotMatch(html, /hunter2/);
  }
  assert.equal(fake.requests.match({ path: 'auth/approle/login' }).length, 1);
  assert.equal(fake.requests.match({ path: 'secret/data/app/db' }).length, 1);
});

test('the route handler stores a generated password once, with the session of the page', async context => {
  await using fake = createFakeVault();
  const root = new VaultClient(fake.clientOptions);
  await passwordPolicies(root).write('app', { length: 20, rules: [{ charset: 'abcdef' }] });
  const url = await start(context, fake);
  await (await fetch(url)).text();
  for (const status of [201, 409])
    assert.equal((await fetch(`${url}/setup`, { method: 'POST' })).status, status);
  const { data } = await root.kv('secret').get<{ password: string }>('app/admin');
  assert.match(data.password, /^[a-f]{20}$/);
  assert.equal(fake.requests.match({ path: 'auth/approle/login' }).length, 1);
});
