import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

const tenants = ['ada', 'bob', 'nobody'];

it.each([
  ['creds', ['issued', 'lookup', 'lost', 'onChange', 'read', 'renew', 'renewed', 'revoke', 'revoked']],
  ['static-creds', ['issued', 'lost', 'onChange', 'read']],
])('the requests and listeners of %s run in the async context of their issue call', async (kind, steps) => {
  const context = new AsyncLocalStorage<string>();
  onTestFinished(() => context.disable());
  const fake = createFakeVault({ seed: 1 });
  const clock = new PausingClock(fake);
  let count = 0;
  fake.stubEngine('database', () => ({
    data: { password: String(count++), ttl: 60 },
    ...(kind === 'creds' && { lease: { ttl: '1m', maxTtl: '2m' } }),
  }));
  const seen = new Set<string>();
  const note = (step: string, text: string) => {
    const owner = /creds\/(\w+)/.exec(text)?.[1];
    if (owner) seen.add(`${step} of ${owner} as ${context.getStore() ?? 'nobody'}`);
  };
  const vault = new VaultClient({
    address: fake.url,
    token: fake.keys.root,
    clock,
    transport(request) {
      note(/leases\/(\w+)/.exec(request.path)?.[1] ?? 'read', `${request.path} ${request.body}`);
      return fake.transport(request);
    },
  });
  const leases = new LeaseSet(vault, { concurrency: 1, onEvent: ({ type, name }) => note(type, name) });
  const users = [] as Awaited<ReturnType<LeaseSet['issue']>>[];
  for (const tenant of tenants) {
    const issue = () => leases.issue(`database/${kind}/${tenant}`);
    const user = await (tenant === 'nobody' ? issue() : context.run(tenant, issue));
    let calls = 0;
    const failOnce = () => {
      note('onChange', `creds/${tenant}`);
      if (calls++ === 0) throw new Error('too many connections');
    };
    user.onChange(failOnce, { onError() {} });
    users.push(user);
  }

  await context.run('eve', async () => {
    await clock.advance(35_000);
    for (const user of users) user.reissue();
    await clock.advance(300_000);
    for (const user of users) await user.ready({ verify: true });
    await leases.close();
  });
  expect([...seen].sort()).toEqual(steps.flatMap(step => tenants.map(one => `${step} of ${one} as ${one}`)));
});

it.each([
  ['an administrator', 'revoked'],
  ['another tenant', 'revoke-failed'],
])('if a tenant may not revoke its lease, close() by %s emits %s', async (caller, type) => {
  const context = new AsyncLocalStorage<string>();
  onTestFinished(() => context.disable());
  const fake = createFakeVault({ seed: 1 });
  fake.stubEngine('database', () => ({ data: {}, lease: { ttl: '1h' } }));
  fake.seed({
    policies: {
      app: 'path "database/*" { capabilities = ["read"] }\npath "sys/leases/renew" { capabilities = ["deny"] }',
    },
  });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  const newTenant = async () => (await root.auth.token.create({ policies: ['app'] })).client_token;
  const events: string[] = [];
  const leases = new LeaseSet(root.withAuthority({ current: () => context.getStore() }), {
    onEvent: event => events.push(event.type),
  });
  await context.run(await newTenant(), () => leases.issue('database/creds/app'));
  await context.run(caller === 'an administrator' ? fake.keys.root : await newTenant(), () => leases.close());
  expect(events).toEqual(['issued', type]);
});
