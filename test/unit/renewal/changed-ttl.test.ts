import { describe, expect, it, onTestFinished } from 'vitest';
import { appRole, openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

const minute = 60_000;

describe.each([true, false])('with warnings in responses: %s', hasWarnings => {
  async function opened(role: object, isGiven = false) {
    const fake = createFakeVault({ seed: 1 });
    const clock = new PausingClock(fake);
    fake.clock.advance(1000 - (fake.clock.now() % 1000)); // The server rounds to seconds.
    const server = { isDown: false, logins: 0, renewalMs: 0 };
    const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    fake.seed({
      auth: { approle: 'approle' },
      policies: { app: 'path "database/*" { capabilities = ["read"] }' },
    });
    const change = (fields: object) => root.write('auth/approle/role/app', { ...fields });
    await change({ role_id: 'app', token_policies: ['app'], ...role });
    const credentials = { role_id: 'app', ...(await root.auth.approle().createSecretId('app')) };
    const vault = new VaultClient({
      address: fake.url,
      clock,
      random: () => 0.5,
      async transport(request) {
        if (server.isDown) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
        if (request.path.endsWith('/login')) server.logins++;
        if (server.renewalMs && request.path.endsWith('renew-self')) await clock.sleep(server.renewalMs);
        const response = await fake.transport(request);
        const text = (await response.text()).replace('"warnings"', hasWarnings ? '$&' : '"dropped"');
        return { ...response, header: name => response.header(name), text: async () => text };
      },
    });
    const given = isGiven && (await vault.auth.approle().login(credentials)).client_token;
    const session = await openSession(vault, given ? tokenMethod(given) : appRole(credentials));
    onTestFinished(() => session.close());
    const events: string[] = [];
    session.onEvent(event => events.push(Object(event).capped ? 'capped' : event.type));
    return { fake, clock, root, server, session, events, change };
  }

  it.each([
    ['token_period', 3600, [3599]],
    ['token_period', 3600, [1800, 600]],
    ['token_ttl', 3600, [600, 7200, 1800]],
    ['token_period', 12, [2]],
    // The first renewal leaves the expiry where it was, as a maximum would.
    ['token_period', 3600, [1200]],
  ])('a session only renews after %s has changed from %i to %j', async (field, first, later) => {
    const { clock, server, events, change } = await opened({ [field]: first, secret_id_num_uses: 1 });
    for (const seconds of later) {
      await change({ [field]: seconds });
      for (const { length } = events; events.length === length;) await clock.advance(first * 50);
    }
    await clock.advance(first * 3000);
    expect([server.logins, new Set(events)]).toEqual([1, new Set(['renewed'])]);
  });

  it('a token is replaced after two thirds of the time that its maximum TTL leaves', async () => {
    const { clock, events } = await opened({ token_ttl: '1h', token_max_ttl: '70m' });
    await clock.advance(60 * minute - 2000);
    expect(events.splice(0)).toEqual(hasWarnings ? ['capped'] : ['renewed', 'capped']);
    await clock.advance(4000);
    expect(events).toEqual(['login', 'token-revoked']);
  });

  it.each(['fail', 'hang', 'are slow'])('a token is replaced in time if the last renewals %s', async how => {
    const { fake, clock, server, events } = await opened({ token_ttl: 60, token_max_ttl: 70 });
    await clock.advance(41_000);
    if (how === 'fail')
      fake.faults.on({ path: 'auth/token/renew-self' }).respond(503, { errors: ['Vault is sealed'] });
    else server.renewalMs = how === 'hang' ? 60_000 : 4000;
    await clock.advance(19_500);
    expect(events).toContain('login');
  });

  it('a suspend does not hide the maximum TTL', async () => {
    const { clock, session, events } = await opened({ token_ttl: '1h', token_max_ttl: '90m' });
    clock.suspend(39 * minute);
    session.health();
    await clock.advance(40 * minute);
    expect(events).toContain('login');
  });

  it('renewals obey Retry-After while logins are rejected', async () => {
    const { fake, clock, session, events } = await opened({ token_period: '1h', secret_id_num_uses: 1 });
    fake.faults.on({ path: 'auth/token/renew-self' }).respond(503, { errors: ['Vault is sealed'] });
    await clock.advance(53 * minute);
    expect(session.health()).toMatchObject({ reason: { code: 'CREDENTIALS_REJECTED' } });
    fake.faults.clear();
    fake.faults.on({ path: 'auth/token/renew-self' }).respond(429, { errors: [] }, { 'retry-after': '300' });
    events.length = 0;
    await clock.advance(4 * minute);
    expect(events).toEqual(['renewal-failed']);
  });

  it('a lease is renewed after its TTL was shortened, and replaced before its maximum TTL', async () => {
    const { clock, root, session } = await opened({ token_ttl: '24h' });
    await root.sys.mounts.enable('database', { type: 'database' });
    await root.write('database/config/shop', {
      plugin_name: 'postgresql-database-plugin',
      connection_url: 'postgresql://db.invalid/shop',
      allowed_roles: '*',
    });
    const role = { db_name: 'shop', creation_statements: 'CREATE ROLE "{{name}}"', max_ttl: '3h' };
    await root.write('database/roles/app', { ...role, default_ttl: '1h' });
    const leases = new LeaseSet(session);
    await leases.issue('database/creds/app');
    const events: string[] = [];
    leases.onEvent(({ type }) => /issue|expired|lost/.test(type) && events.push(type));
    await root.write('database/roles/app', { ...role, default_ttl: '30m' });
    await clock.advance(165 * minute);
    expect(events).toEqual([]);
    await clock.advance(12 * minute);
    expect(events).toEqual(['issued']);
  });

  describe.each([
    ['a spent secret ID', false],
    ['tokenMethod', true],
  ])('a token that nothing can replace (%s)', (_, isGiven) => {
    const role = { token_ttl: '1h', token_max_ttl: '1h', secret_id_num_uses: 1 };

    it('is kept if its maximum TTL is raised in its last seconds', async () => {
      const { clock, events, change } = await opened(role, isGiven);
      await clock.advance(60 * minute - 3000);
      await change({ token_max_ttl: '24h' });
      await clock.advance(180 * minute);
      expect([events.includes('token-expired'), events.at(-1)]).toEqual([false, 'renewed']);
    });

    it.each([false, true])('causes no renewal loop at its maximum TTL (outage: %s)', async isDown => {
      const { clock, server, events } = await opened(role, isGiven);
      await clock.advance(54 * minute);
      server.isDown = isDown;
      await clock.advance(7 * minute);
      server.isDown = false;
      expect(events).toContain('token-expired');
      expect(events.filter(type => /renew|capped/.test(type)).length).toBeLessThan(isDown ? 40 : 10);
      expect(server.logins).toBe(isGiven ? 1 : 2);
    });

    it('reports its rejected login through renewals that gain no time, and is not renewed past its maximum', async () => {
      const { clock, session, events } = await opened(role, isGiven);
      await clock.advance(54 * minute);
      const states = new Set<string>();
      session.onEvent(({ type }) => type === 'renewed' && states.add(session.health().state));
      await clock.advance(7 * minute);
      expect([[...states], events.includes('renewal-failed')]).toEqual([
        [isGiven ? 'fresh' : 'degraded'],
        false,
      ]);
    });

    it('is kept if an outage ends in its last second', async () => {
      const { clock, server, session, events } = await opened(
        { token_period: '1h', secret_id_num_uses: 1 },
        isGiven,
      );
      server.isDown = true;
      await clock.advance(Number(session.expiresAt) - clock.nowMs() - 900);
      server.isDown = false;
      await clock.advance(minute);
      expect([events.includes('token-expired'), events.includes('renewed')]).toEqual([false, true]);
    });
  });
});
