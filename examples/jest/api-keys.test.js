const { appRole, openSession, VaultClient } = require('@org/vault-lifecycle');
const { createFakeVault } = require('@org/vault-lifecycle/testing');
const { apiKeyOf } = require('./api-keys.js');

let fake;
let session;

// Each test gets its own server. It logs in with the policy of production, not as root.
beforeEach(async () => {
  fake = createFakeVault();
  fake.seed({
    policies: { app: 'path "secret/data/customers/+" { capabilities = ["create", "read", "update"] }' },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'], token_ttl: '1h' } },
    kv: { 'secret/customers/ada': { key: 'known' } },
  });
  const vault = new VaultClient(fake.clientOptions);
  session = await openSession(vault, appRole({ roleId: 'app', secretId: 'app-secret' }));
});
afterEach(() => session.close());

test('two callers at once get the same new key', async () => {
  const [first, second] = await Promise.all([apiKeyOf(session.vault, 'bob'), apiKeyOf(session.vault, 'bob')]);
  expect(first).toHaveLength(36);
  expect(second).toBe(first);
});

test('a key is still the same a day later, when the token has expired', async () => {
  fake.clock.advance('24h');
  expect(await apiKeyOf(session.vault, 'ada')).toBe('known');
  expect(fake.requests.match({ path: 'auth/approle/login' })).toHaveLength(2);
});

test('the policy denies other paths', async () => {
  await expect(apiKeyOf(session.vault, 'ada/card')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

test('a lost answer does not make a second key', async () => {
  fake.faults.on({ path: 'secret/data/*' }).reset('after-commit').times(1);
  const key = await apiKeyOf(session.vault, 'bob');
  const stored = await session.vault.kv('secret').get('customers/bob');
  expect(stored).toMatchObject({ data: { key }, metadata: { version: 1 } });
});

test('a sealed server is an error', async () => {
  fake.faults.on({ path: 'secret/data/*' }).respond(503, { errors: ['Vault is sealed'] });
  await expect(apiKeyOf(session.vault, 'ada')).rejects.toMatchObject({ code: 'SEALED' });
});
