import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it, onTestFinished } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { secretCache } from '../../../src/secrets/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

const users = ['ada', 'bob', 'eve'];

/** Records the context of each attempt to read a secret, and of its event. */
function setUp() {
  const context = new AsyncLocalStorage<string>();
  onTestFinished(() => context.disable());
  const fake = createFakeVault();
  fake.seed({
    kv: Object.fromEntries(users.map(user => [`secret/${user}`, { user }])),
    policies: { app: 'path "secret/*" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'app', secret_id: 'right', token_policies: ['app'] } },
  });
  const attempts: string[] = [];
  const events: unknown[] = [];
  const vault = new VaultClient({
    address: fake.url,
    transport(request) {
      const [, name] = request.path.split('/data/');
      if (name) attempts.push(`${context.getStore()} reads ${name}`);
      return fake.transport(request);
    },
    onEvent: ({ type, route }) =>
      type === 'response' && route.includes('/data/') && events.push(context.getStore()),
  });
  const asEach = <Value>(call: (user: string) => Promise<Value>) =>
    Promise.all(users.map(user => context.run(user, call, user)));
  return { context, fake, vault, attempts, events, asEach };
}

it('requests that share the first login, or one after a 403, continue in their own async context', async () => {
  const { vault, attempts, events, asEach } = setUp();
  await using session = await openSession(vault, appRole({ roleId: 'app', secretId: 'right' }), {
    openWithinMs: 0,
  });
  await asEach(user => session.vault.kv('secret').get(user));
  await session.vault.auth.token.revokeSelf();
  await asEach(user => session.vault.kv('secret').get(user));
  const thrice = users.flatMap(user => [user, user, user]);
  expect(attempts.sort()).toEqual(thrice.map(user => `${user} reads ${user}`));
  expect(events.sort()).toEqual(thrice);
});

it('readers that share a failed request of a cache run their fallback and its event in their own context', async () => {
  const { context, fake, vault, asEach } = setUp();
  fake.faults.on({ path: 'secret/*' }).respond(503, { errors: ['Vault is sealed'] });
  const events: unknown[] = [];
  await using cache = secretCache(vault, {
    onEvent: ({ type }) => type === 'fallback' && events.push(context.getStore()),
  });
  const fallback = () => ({ user: context.getStore() });
  const secrets = await asEach(() => cache.kv('secret').get('ada', { fallback }));
  expect([secrets.map(({ data }) => data.user), events]).toEqual([users, users]);
});
