import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { createFakeVault } from '@org/vault-lifecycle/testing';

test('ten visitors cost one login and one read, and none gets the password', async context => {
  await using fake = createFakeVault();
  fake.seed({
    policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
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

  for (const html of await Promise.all(Array.from({ length: 10 }, async () => (await fetch(url)).text()))) {
    assert.match(html, /The database user is shop\./);
    assert.doesNotMatch(html, /hunter2/);
  }
  assert.equal(fake.requests.match({ path: 'auth/approle/login' }).length, 1);
  assert.equal(fake.requests.match({ path: 'secret/data/app/db' }).length, 1);
});
