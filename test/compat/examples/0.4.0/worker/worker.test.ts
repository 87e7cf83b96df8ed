import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { createFakeVault, type FakeVault } from '@org/vault-lifecycle/testing';
import { build } from 'esbuild';
import { Miniflare } from 'miniflare';

const { outputFiles } = await build({
  entryPoints: ['worker.ts'],
  bundle: true,
  format: 'esm',
  write: false,
});

/** Starts the Worker in workerd. Returns a function that sends it a webhook, signed with a key. */
async function start(fake: FakeVault, secretId: string, context: TestContext) {
  fake.seed({
    policies: { webhooks: 'path "secret/data/webhook" { capabilities = ["read"] }' },
    approle: { webhooks: { role_id: 'webhooks', secret_id: 'right', token_policies: ['webhooks'] } },
    kv: { 'secret/webhook': { key: 'shared key' } },
  });
  const worker = new Miniflare({
    modules: [{ type: 'ESModule', path: 'worker.js', contents: outputFiles[0].text }],
    compatibilityDate: '2026-04-01',
    cf: false,
    bindings: { VAULT_ADDR: (await fake.listen()).url, VAULT_ROLE_ID: 'webhooks', VAULT_SECRET_ID: secretId },
  });
  context.after(() => worker.dispose());
  return async (key: string) => {
    const headers = { 'x-signature': createHmac('sha256', key).update('paid').digest('hex') };
    return (await fetch(await worker.ready, { method: 'POST', headers, body: 'paid' })).status;
  };
}

test('it accepts only the right signature, logs in once, and leaves no token', async context => {
  await using fake = createFakeVault();
  const send = await start(fake, 'right', context);
  assert.deepEqual([await send('shared key'), await send('another key')], [204, 401]);
  assert.equal(fake.requests.match({ path: 'auth/approle/login' }).length, 1);
  assert.ok(fake.inspect.tokens().every(({ policies }) => !policies.includes('webhooks')));
});

test('a refused secret_id is not sent again', async context => {
  await using fake = createFakeVault();
  const send = await start(fake, 'wrong', context);
  assert.deepEqual([await send('shared key'), await send('shared key')], [503, 503]);
  assert.equal(fake.requests.match({ path: 'auth/approle/login' }).length, 1);
});
