import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { createFakeVault, type FakeVault } from '@org/vault-lifecycle/testing';

async function start(fake: FakeVault, context: TestContext) {
  fake.seed({
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
  });
  const { url } = await fake.listen();
  const service = spawn(process.execPath, ['--import', 'tsx', `${import.meta.dirname}/main.ts`], {
    env: { VAULT_ADDR: url, VAULT_ROLE_ID: 'app', VAULT_SECRET_ID: 'app-secret', PORT: '0' },
  });
  context.after(() => service.kill('SIGKILL'));
  return { service, exited: once(service, 'exit'), log: text(service.stderr) };
}

const tokens = (fake: FakeVault) => fake.inspect.tokens().filter(({ policies }) => policies.includes('app'));

test('after SIGTERM it answers the running request, and then revokes its token', async context => {
  await using fake = createFakeVault();
  fake.seed({ kv: { 'secret/app': { greeting: 'hello' } } });
  const { service, exited, log } = await start(fake, context);
  const [line] = await Promise.race([once(service.stdout, 'data'), log.then(assert.fail)]);
  const url = `http://127.0.0.1:${JSON.parse(line).port}`;
  assert.equal((await fetch(`${url}/readyz`)).status, 200);

  const running = request(url, { method: 'POST', agent: false, headers: { expect: '100-continue' } });
  await once(running, 'continue');
  service.kill('SIGTERM');
  await once(service.stdout, 'data');
  assert.equal(tokens(fake).length, 1);

  const [response] = await once(running.end(), 'response');
  assert.equal(await text(response), 'hello');
  assert.deepEqual(await exited, [0, null]);
  assert.equal(tokens(fake).length, 0);
});

test('without its secret it does not start, and leaves no token', async context => {
  await using fake = createFakeVault();
  const { exited, log } = await start(fake, context);
  assert.deepEqual(await exited, [1, null]);
  assert.match(await log, /NOT_FOUND/);
  assert.equal(tokens(fake).length, 0);
});
