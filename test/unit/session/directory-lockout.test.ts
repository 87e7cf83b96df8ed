import { expect, it, onTestFinished } from 'vitest';
import { openSession, VaultClient } from '../../../src/index.ts';
import { ldap } from '../../../src/session/methods/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

const minute = 60_000;

/** Starts replicas of one LDAP account. `rejected` has the time of each login that counts towards its lockout. */
async function replicas(count: number, apartMinutes: number, config: object = { token_ttl: '10m' }) {
  const fake = createFakeVault({ seed: 1, flavor: 'vault-2.0' });
  fake.seed({ auth: { ldap: 'ldap' } });
  const setPassword = (password: string) => fake.setDirectory('ldap', { shop: { password, groups: [] } });
  setPassword('first');
  const clock = new PausingClock(fake);
  const rejected: number[] = [];
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    clock,
    random: () => 0.99,
    onEvent: event =>
      event.route.includes('/login') && Object(event).status === 400 && rejected.push(clock.monotonicMs()),
  });
  await vault.withToken(fake.keys.root).write('auth/ldap/config', { url: 'ldap://ldap.example', ...config });
  const events: string[] = [];
  const sessions = [];
  for (let index = 0; index < count; index++) {
    if (index > 0) await clock.advance(apartMinutes * minute);
    const session = await openSession(vault, ldap({ username: 'shop', password: 'first' }));
    session.onEvent(({ type }) => events.push(type));
    onTestFinished(() => session.close());
    sessions.push(session);
  }
  /** Counts the runs of five failures without a pause of 15 minutes. */
  function lockouts(): number {
    let run = 0;
    return rejected.filter((atMs, index) => {
      run = atMs - (rejected[index - 1] ?? 0) > 15 * minute ? 1 : run + 1;
      return run % 5 === 0;
    }).length;
  }
  return { fake, clock, sessions, events, rejected, setPassword, lockouts };
}

it.each([
  [0, '10m'],
  [4, '10m'],
  [8, '30m'],
  [14, '30m'],
  [18, '1h'],
  [30, '1h'],
])('two replicas with an old password lock nothing (%i min apart, TTL %s)', async (apart, token_ttl) => {
  const { clock, rejected, setPassword, lockouts } = await replicas(2, apart, { token_ttl });
  setPassword('second');
  await clock.advance(240 * minute);
  expect([rejected.length >= 8, lockouts()]).toEqual([true, 0]);
});

it.each([
  [4, false],
  [10, true],
])(
  '%i replicas with an old password lock the account at first, and after three hours: %s',
  { tags: 'heavy' },
  async (count, later) => {
    const { clock, rejected, setPassword, lockouts } = await replicas(count, 1);
    setPassword('second');
    await clock.advance(180 * minute);
    expect(lockouts()).toBeGreaterThan(0);
    rejected.length = 0;
    await clock.advance(180 * minute);
    expect([rejected.length > 0, lockouts() > 0]).toEqual([true, later]);
  },
);

it.each([1, 10, 30, 60, 600])(
  'an outage of ten minutes ends within 20, with a TTL of %i min',
  { tags: 'heavy' },
  async ttl => {
    const { fake, clock, sessions, rejected, setPassword } = await replicas(1, 0, { token_ttl: ttl * 60 });
    await clock.advance(ttl * 0.732 * minute - 1000);
    fake.setDirectory('ldap', {});
    await clock.advance(10 * minute);
    setPassword('first');
    await clock.advance(10 * minute);
    expect([rejected.length, sessions[0]?.health().state]).toEqual([1, 'fresh']);
  },
);

it('a token at its maximum TTL is replaced in time if a renewal finds the directory back', async () => {
  const { fake, clock, events, setPassword } = await replicas(1, 0, { token_ttl: '1h', token_max_ttl: '1h' });
  await clock.advance(50 * minute);
  fake.setDirectory('ldap', {});
  while (!events.includes('login-failed')) await clock.advance(1000);
  setPassword('first');
  await clock.advance(10 * minute);
  expect(events.filter(type => type !== 'login-failed')).toEqual([
    'renewed',
    'renewed',
    'login',
    'token-revoked',
  ]);
});

it.each(['1h', '24h'])(
  'after a short outage, a one-hour token is renewed or replaced with minutes to spare (maximum TTL %s)',
  async token_max_ttl => {
    const { fake, clock, sessions, setPassword } = await replicas(1, 0, { token_ttl: '1h', token_max_ttl });
    fake.setDirectory('ldap', {});
    await clock.advance(46 * minute);
    setPassword('first');
    await clock.advance(10.1 * minute);
    expect(Number(sessions[0]?.expiresAt) - clock.nowMs()).toBeGreaterThan(59 * minute);
  },
);

it('renewals that succeed while logins fail cause one more login, not a lockout', async () => {
  const { fake, clock, rejected } = await replicas(1, 0, { token_ttl: '1h', token_max_ttl: '1h' });
  fake.faults.on({ path: 'auth/ldap/login/shop' }).respond(400, { errors: ['failed to bind as user'] });
  await clock.advance(65 * minute);
  expect(rejected).toHaveLength(2);
});
