import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type AuthMethod, appRole, openSession, VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

const minute = 60_000;
const hour = 60 * minute;

/** Opens a session with a one-hour token. By default, it cannot log in again. */
async function opened(role: object = {}, wrap = (method: AuthMethod, _: PausingClock) => method) {
  const fake = createFakeVault({ seed: 1 });
  let users = 0;
  fake.stubEngine('database', () => ({ data: { user: ++users }, lease: { ttl: '30m' } }));
  const login = { role_id: 'app', secret_id: 'app' };
  fake.seed({
    policies: { app: 'path "*" { capabilities = ["read"] }' },
    approle: { app: { ...login, token_policies: ['app'], token_ttl: '1h', secret_id_num_uses: 1, ...role } },
    kv: { 'secret/app': { n: 1 } },
  });
  const clock = new PausingClock(fake);
  const network = { refuses: /^$/, hangs: /^$/, sent: [] as string[] };
  const vault = new VaultClient({
    address: fake.url,
    clock,
    random: () => 0.5,
    async transport(request) {
      if (request.path.includes('/auth/')) network.sent.push(request.path.replace(/.*\//, ''));
      if (network.refuses.test(request.path))
        throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
      if (network.hangs.test(request.path)) await clock.sleep(minute);
      return await fake.transport(request);
    },
  });
  const session = await openSession(vault, wrap(appRole(login), clock));
  onTestFinished(() => session.close({ revoke: false }));
  const events: string[] = [];
  session.onEvent(({ type }) => events.push(type));
  network.sent.length = 0;
  async function call(): Promise<string> {
    const outcome = session.vault.read('secret/data/app').then(
      () => 'ok',
      error => error.code,
    );
    await clock.advance(12_000);
    return await Promise.race([outcome, 'pending']);
  }
  return { fake, clock, network, session, events, call };
}

describe('after the clock is set forward beyond the TTL', () => {
  it.each([
    ['a service token', {}],
    ['a batch token', { token_type: 'batch' }],
    ['a token with limited uses', { token_num_uses: 50 }],
  ])('a session logs in first, and keeps %s if that fails', async (_, role) => {
    const { clock, network, session, events, call } = await opened(role);
    clock.aheadMs = 2 * hour;
    expect(await call()).toBe('ok');
    expect(network.sent).toEqual(['login', 'lookup-self']);
    expect(events).toEqual(['clock-jumped', 'token-expired', 'login-failed', 'login']);
    expect(session.health().state).toBe('fresh');
    expect(Math.round((Number(session.expiresAt) - clock.nowMs()) / minute)).toBe(60);
  });

  it('the lookup counts as a use, so the last use of the token is still left to revoke it', async () => {
    const { fake, clock, session, call } = await opened({ token_num_uses: 4 });
    clock.aheadMs = 2 * hour;
    expect([await call(), await call(), await call()]).toEqual(['ok', 'ok', 'CREDENTIALS_REJECTED']);
    expect(fake.inspect.tokens()).toHaveLength(2);
    await session.close();
    expect(fake.inspect.tokens()).toHaveLength(1);
  });

  it('the token is renewed through further steps, serves leases, and is revoked on close', async () => {
    const { fake, clock, session, call } = await opened();
    const user = await new LeaseSet(session).issue('database/creds/app');
    for (let step = 0; step < 3; step++) {
      clock.aheadMs += 2 * hour;
      await clock.advance(2 * hour);
      expect([await call(), user.usable, session.health().state]).toEqual(['ok', true, 'fresh']);
    }
    await session.close();
    expect(fake.inspect.tokens().map(({ id }) => id)).toEqual([fake.keys.root]);
  });

  it.each(['refuses', 'hangs'] as const)('the lookup is retried if the server %s', async failure => {
    const { clock, network, session, call } = await opened();
    network[failure] = /lookup-self/;
    clock.aheadMs = 2 * hour;
    expect(await call()).toBe('CREDENTIALS_REJECTED');
    await clock.advance(5 * minute);
    network[failure] = /^$/;
    await clock.advance(minute);
    expect(session.health().state).toBe('fresh');
  });

  it('lookups end once the token has expired on both clocks', async () => {
    const { clock, network } = await opened({ token_ttl: '5m' });
    network.refuses = /lookup-self/;
    clock.aheadMs = hour;
    await clock.advance(6 * minute);
    expect(network.sent.splice(0)).toContain('lookup-self');
    await clock.advance(6 * minute);
    expect(network.sent).toEqual([]);
  });

  it('a login that waits for a person times out, and is not started again', async () => {
    let logins = 0;
    const { clock, call } = await opened({}, method => ({
      ...method,
      login: context =>
        logins++ === 0 ? method.login(context) : once(context.signal, 'abort').then(() => Promise.reject()),
    }));
    clock.aheadMs = 2 * hour;
    expect([await call(), await call(), logins]).toEqual(['ok', 'ok', 2]);
  });

  it('a session that has given up on logins looks the token up at once', async () => {
    const { clock, session, call } = await opened({ token_type: 'batch' });
    await clock.advance(45 * minute);
    clock.aheadMs = 2 * hour;
    session.health();
    await clock.advance(0);
    expect([session.health().state, await call()]).toEqual(['degraded', 'ok']);
  });

  it('the first token is kept if the step falls into its login', async () => {
    const { call } = await opened({}, (method, clock) => ({
      ...method,
      login: context => method.login(context).finally(() => Object.assign(clock, { aheadMs: 2 * hour })),
    }));
    expect(await call()).toBe('ok');
  });
});

it('a smaller step during an outage does not end the token early', async () => {
  const { clock, network, session, call } = await opened();
  network.refuses = /./;
  clock.aheadMs = 55 * minute;
  session.health();
  await clock.advance(6 * minute);
  network.refuses = /^$/;
  expect(await call()).toBe('ok');
});

describe('after a real suspend', () => {
  it('a session logs in without a lookup', async () => {
    const { clock, network, events, call } = await opened({ secret_id_num_uses: 0 });
    clock.suspend(2 * hour);
    expect(await call()).toBe('ok');
    expect([network.sent, events]).toEqual([['login'], ['clock-jumped', 'token-expired', 'login']]);
  });

  it('a session that cannot log in looks its token up once, and reports the rejected login', async () => {
    const { clock, network, call } = await opened();
    clock.suspend(2 * hour);
    expect([await call(), await call()]).toEqual(['CREDENTIALS_REJECTED', 'CREDENTIALS_REJECTED']);
    expect(network.sent).toEqual(['login', 'lookup-self']);
  });
});
