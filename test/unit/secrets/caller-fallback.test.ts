import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { poolSource } from '../../../src/engines/database/pool-source.ts';
import { certificate } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet, loadConfig, watchSecret } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

type Login = { username: string; password: string };

/** Ada creates the handle. Bob has the same policy, Cy has it without the default policy, and Eve has only that. */
async function tenants(via: 'authority' | 'headers' = 'authority') {
  const tenant = new AsyncLocalStorage<string>();
  onTestFinished(() => tenant.disable());
  const fake = createFakeVault({ seed: 1 });
  const clock = new PausingClock(fake);
  let count = 0;
  fake.stubEngine('database', ({ path }) => ({
    data: { username: 'app', password: String(count++), ttl: 600 },
    ...(!path.includes('static') && { lease: { ttl: '10m' } }),
  }));
  const rules = ['database/*', 'pki/*', 'secret/*', 'sys/leases/revoke'].map(
    at => `path "${at}" { capabilities = ["read", "update"] }`,
  );
  await fake.seed({
    mounts: { pki: 'pki' },
    policies: { app: rules.join('\n') },
    kv: { 'secret/app': { n: 1 } },
    writes: [
      { path: 'pki/root/generate/internal', data: { common_name: 'CA', key_type: 'ec' } },
      { path: 'pki/roles/app', data: { allow_any_name: true, key_type: 'ec', ttl: 600 } },
    ],
  });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  const create = async (policy: string, no_default_policy = false) =>
    (await root.auth.token.create({ policies: [policy], no_default_policy })).client_token;
  const tokens: Record<string, string> = {
    ada: await create('app'),
    bob: await create('app'),
    cy: await create('app', true),
    eve: await create('default'),
  };
  const senders = new Set<string | undefined>();
  const current = () => tokens[tenant.getStore()!.toLowerCase()];
  const client = new VaultClient({
    address: fake.url,
    clock,
    headers: via === 'headers' ? () => ({ Authorization: `Bearer ${current()}` }) : {},
    transport(request) {
      senders.add(tenant.getStore());
      return fake.transport(request);
    },
  });
  const vault = via === 'headers' ? client : client.withAuthority({ current });
  const endToken = (name: string) => root.write('auth/token/revoke', { token: tokens[name] });
  return { tenant, fake, clock, root, vault, tokens, senders, endToken };
}

/** Opens a handle, and returns the call that gets something new from it. */
type Open = (vault: VaultClient, signal: AbortSignal, onChange: () => void) => Promise<() => unknown>;

const lease =
  (path: string, call: (user: Awaited<ReturnType<LeaseSet['issue']>>) => unknown): Open =>
  async (vault, _, onChange) => {
    const user = await new LeaseSet(vault).issue(path);
    user.onChange(onChange);
    return () => call(user);
  };

const certified =
  (method: 'renew' | 'ready'): Open =>
  async (vault, signal, onChange) => {
    const handle = await certificate(vault, { role: 'app', request: { common_name: 'app' }, signal });
    handle.onChange(onChange);
    return () => handle[method]();
  };

const polls = { intervalMs: 100_000, onError() {} };

/** These always send a request. */
const refreshes: Record<string, Open> = {
  'reissue() of a lease': lease('database/creds/app', user => user.reissue()),
  'reissue() of a static role': lease('database/static-creds/app', user => user.reissue()),
  'ready({ verify: true }) of a static role': lease('database/static-creds/app', user =>
    user.ready({ verify: true }),
  ),
  'renew() of a certificate': certified('renew'),
  'check() of a watch': async (vault, signal, onChange) =>
    (await watchSecret(vault, { mount: 'secret', path: 'app', onChange }, { ...polls, signal })).check,
  'check() of a configuration': async (vault, signal, onChange) => {
    const schema = z.object({ n: z.number() });
    return (await loadConfig(vault, { from: 'secret/app', schema, watch: true, ...polls, signal, onChange }))
      .check;
  },
};

/** These send one after the background work has failed. */
const waits: Record<string, Open> = {
  'ready() of a lease': lease('database/creds/app', user => user.ready()),
  'ready() of a static role': lease('database/static-creds/app', user => user.ready()),
  'ready() of a certificate': certified('ready'),
};

async function opened(open: Open, via?: 'authority' | 'headers') {
  const world = await tenants(via);
  const { tenant, clock, root, vault } = world;
  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  const changes: unknown[] = [];
  const call = await tenant.run('ada', open, vault, closing.signal, () => changes.push(tenant.getStore()));
  await clock.advance(40_000);
  await root.kv('secret').write('app', { n: 2 });
  const callAs = (name: string | undefined) =>
    Promise.allSettled([tenant.run(name!, async () => call()), clock.advance(0)]);
  return { ...world, changes, call, callAs };
}

describe.each(Object.entries(refreshes))('%s', (_, open) => {
  it.each(['authority', 'headers'] as const)(
    "uses its caller's token from %s once the creator's has ended, and listeners still run as the creator",
    async via => {
      const { endToken, callAs, changes } = await opened(open, via);
      await endToken('ada');
      const [{ status }] = await callAs('bob');
      expect([status, changes]).toEqual(['fulfilled', ['ada']]);
    },
  );

  it.each(['bob', undefined])("uses the creator's valid token if the caller is %s", async caller => {
    const { callAs, changes, senders } = await opened(open);
    await callAs(caller);
    expect([[...senders], changes]).toEqual([['ada'], ['ada']]);
  });

  it("does not use its caller's token if a policy denies the creator's", async () => {
    const { root, callAs, senders } = await opened(open);
    await root.sys.policies.delete('app');
    await callAs('bob');
    expect([...senders]).toEqual(['ada']);
  });
});

describe.each(Object.entries({ ...refreshes, ...waits }))(
  'after background work has failed, %s',
  (_, open) => {
    it.each([8, 20])('succeeds at once in minute %i, and no timer uses its token', async minutes => {
      const { tenant, clock, endToken, callAs, changes, senders } = await opened(open);
      await endToken('ada');
      await tenant.run('bob', () => clock.advance(minutes * 60_000));
      expect([[...senders], changes]).toEqual([['ada'], []]);
      const [{ status }] = await callAs('bob');
      expect([status, changes]).toEqual(['fulfilled', ['ada']]);
      senders.clear();
      await tenant.run('bob', () => clock.advance(11 * 60_000));
      expect([...senders]).toEqual(['ada']);
    });
  },
);

it("a caller with its own token is tried a second after a gateway's 401", async () => {
  const { fake, clock, callAs, changes } = await opened(certified('ready'));
  fake.faults.on({ path: 'pki/issue/app' }).respond(401, '');
  await clock.advance(450_000);
  for (let call = 0; call < 5; call++) await callAs('ada');
  fake.faults.clear();
  clock.freeze(1000);
  await callAs('bob');
  expect(changes).toEqual(['ada']);
});

it("a caller's token is no longer used once its call has failed", async () => {
  const { clock, endToken, callAs, senders } = await opened(
    lease('database/static-creds/app', user => user.ready({ verify: true, signal: AbortSignal.abort() })),
  );
  const [{ status }] = await callAs('bob');
  await endToken('ada');
  await clock.advance(600_000);
  expect([status, [...senders]]).toEqual(['rejected', ['ada']]);
});

describe("a lease whose creator's token has ended", () => {
  async function issued(path = 'database/creds/app') {
    const world = await tenants();
    const leases = new LeaseSet(world.vault);
    const user = await world.tenant.run('ada', () => leases.issue<Login>(path));
    await world.clock.advance(40_000);
    await world.endToken('ada');
    const readyAs = async (name: string | undefined, verify = false) =>
      (await world.tenant.run(name!, () => user.ready({ verify }))).password;
    return { ...world, leases, user, readyAs };
  }

  it.each(['bob', 'cy'])('is replaced by ready({ verify: true }) of %s', async caller => {
    expect(await (await issued()).readyAs(caller, true)).toBe('1');
  });

  it.each(['bob', 'cy'])(
    'is kept by ready({ verify: true }) of %s while its own token is valid',
    async caller => {
      const { readyAs } = await issued();
      expect([await readyAs(caller, true), await readyAs(caller, true)]).toEqual(['1', '1']);
    },
  );

  it('is replaced without backoff for each of several short jobs', async () => {
    const { clock, root, tokens, endToken, readyAs } = await issued();
    for (const password of ['1', '2', '3', '4']) {
      tokens['job'] = (await root.auth.token.create({ policies: ['app'] })).client_token;
      expect(await Promise.race([readyAs('job', true), clock.advance(0)])).toBe(password);
      await endToken('job');
    }
  });

  it('is revoked with the token that has requested it, once it is replaced', async () => {
    const { tenant, clock, root, user, readyAs } = await issued();
    await readyAs('bob', true);
    const { leaseId } = user;
    await clock.advance(40_000);
    tenant.run('cy', () => user.reissue());
    await clock.advance(30_000);
    await expect(root.sys.leases.lookup(leaseId)).rejects.toThrow('invalid lease');
  });

  describe.each(['creds', 'static-creds'])('at %s', kind => {
    it('backs off if all callers are denied, and serves a valid one a second later', async () => {
      const { fake, tenant, clock, leases, user, readyAs } = await issued(`database/${kind}/app`);
      const sent = () => fake.requests.match({ path: `database/${kind}/app` }).length;
      leases.onEvent(({ type }) => type === 'issue-failed' && sent() < 100 && user.reissue());
      tenant.run('ada', () => user.reissue());
      await clock.advance(0);
      for (let call = 0; call < 50; call++) await expect(readyAs('ada')).rejects.toThrow('permission denied');
      expect(sent()).toBeLessThan(12);
      clock.freeze(1000);
      expect(await readyAs('bob')).toBe('1');
    });

    it('is replaced by reissue(), although another call without a token follows', async () => {
      const { tenant, clock, user } = await issued(`database/${kind}/app`);
      for (const caller of ['bob', undefined]) tenant.run(caller!, () => user.reissue());
      await clock.advance(0);
      expect(user.data.password).toBe('1');
    });

    it('is not requested with the token of a reissue() from before a long outage', async () => {
      const { fake, tenant, clock, user, senders } = await issued(`database/${kind}/app`);
      fake.faults.on({ path: `database/${kind}/app` }).respond(500, { errors: ['internal error'] });
      tenant.run('bob', () => user.reissue());
      await clock.advance(60_000);
      fake.faults.clear();
      await clock.advance(60_000);
      expect([[...senders], Object(user.problem).code]).toEqual([['ada'], 'PERMISSION_DENIED']);
    });
  });

  it.each(['eve', undefined])('is denied to the caller %s, and still serves the next', async caller => {
    const { readyAs } = await issued();
    await expect(readyAs(caller, true)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(await readyAs('bob')).toBe('1');
  });

  it('serves a valid caller that waits behind a denied one', async () => {
    const { clock, readyAs } = await issued();
    await clock.advance(600_000);
    expect((await Promise.all([readyAs('eve'), readyAs('bob')]))[1]).toBe('1');
  });

  it.each(['creds', 'static-creds'])(
    "is never requested with the token of a pool's user (%s)",
    async kind => {
      const { tenant, clock, user, senders } = await issued(`database/${kind}/app`);
      const source = poolSource(user);
      senders.clear();
      await tenant.run('bob', async () => {
        await Promise.all([source.poll(true), clock.advance(5000)]);
        expect(source.reissue()).toBe(true);
        await Promise.all([source.poll(), clock.advance(5000)]);
      });
      expect([...senders]).toEqual(['ada']);
    },
  );
});

it('with a fixed token, ready({ verify: true }) throws if that has ended, but not if it may not look up leases', async () => {
  const { vault, tokens, endToken } = await tenants();
  const user = await new LeaseSet(vault.withToken(tokens['cy']!)).issue<Login>('database/creds/app');
  expect((await user.ready({ verify: true })).password).toBe('0');
  await endToken('cy');
  await expect(user.ready({ verify: true })).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});

it.each([
  [401, ['ada', 'bob']],
  [403, ['ada']],
])("after a gateway's %i, renew() is sent with the headers of %j", async (status, expected) => {
  const { fake, callAs, senders } = await opened(certified('renew'), 'headers');
  fake.faults.on({ path: 'pki/issue/app' }).respond(status, '');
  await callAs('bob');
  expect([...senders]).toEqual(expected);
});
