import { describe, expect, it } from 'vitest';
import { leasedUser } from '../../support/leased-user.ts';

describe('credentials that lease.ready() returns', () => {
  it('are not revoked for a minute, even if they are replaced', async () => {
    const { clock, user, users, rotate } = await leasedUser();
    await user.ready();
    await clock.advance(20_000);
    await rotate();
    await clock.advance(39_999);
    expect([...users]).toEqual(['user-1', 'user-2']);
    await clock.advance(1);
    expect([...users]).toEqual(['user-2']);
  });

  it('are revoked as soon as they are replaced if revokeAfterMs is 0', async () => {
    const { user, users, rotate } = await leasedUser({ revokeAfterMs: 0 });
    await user.ready();
    await rotate();
    expect([...users]).toEqual(['user-2']);
  });

  it('are revoked without the one-minute delay when the session is closed', async () => {
    const { user, users, session, rotate } = await leasedUser();
    await user.ready();
    await rotate();
    await session.close();
    expect([...users]).toEqual([]);
  });

  describe.each([
    ['the lease', { ttl: '1h' }],
    ['a lease that cannot be renewed', { ttl: '1h', maxTtl: '1h' }],
    ['the token', { ttl: '24h', tokenTtl: '1h' }],
  ])('after a process freeze that used up most or all of the TTL of %s', (_, ttls) => {
    it.each([0.7, 0.86, 0.99, 0.9999, 1, 1.5])(
      'stay valid for another 59 s if the freeze lasted %d times the TTL',
      async fraction => {
        const { clock, server, user, users, timed } = await leasedUser(ttls);
        server.latencyMs = 50;
        clock.freeze(3_600_000 * fraction);
        const [name] = await timed(user.ready().then(({ username }) => username));
        await clock.advance(59_000);
        expect([...users]).toContain(name);
      },
    );

    it('stay valid for another 59 s if the freeze interrupted their replacement', async () => {
      const { clock, server, user, users, timed } = await leasedUser(ttls);
      server.latencyMs = 50;
      await clock.advance(2_400_010);
      clock.freeze(1_199_000);
      const [name] = await timed(user.ready().then(({ username }) => username));
      await clock.advance(59_000);
      expect([...users]).toContain(name);
    });
  });
});

it('lease.ready() returns credentials that stay valid for 10 s after two process freezes near the maximum TTL', async () => {
  const { clock, server, user, users, timed } = await leasedUser({ ttl: '4m', maxTtl: '4m', tokenTtl: '4m' });
  server.latencyMs = 50;
  const ready = async () => (await timed(user.ready().then(({ username }) => username)))[0];
  clock.freeze(187_000);
  await ready();
  clock.freeze(239_200 - clock.monotonicMs());
  const name = await ready();
  await clock.advance(10_000);
  expect([...users]).toContain(name);
});

describe('lease.ready() during a slow credential rotation', () => {
  async function thawedWith(leftMs: number) {
    const world = await leasedUser();
    world.server.latencyMs = 20_000;
    world.clock.freeze(3_600_000 - leftMs);
    const ready = (timeoutMs?: number) =>
      world.timed(world.user.ready({ timeoutMs }).then(data => data.username));
    return { ...world, ready };
  }

  it('does not wait if the credentials have more than a minute left', async () => {
    const { ready } = await thawedWith(61_000);
    expect(await ready()).toEqual(['user-1', 0]);
  });

  it('returns the old credentials after 5 s, and later calls do not wait', async () => {
    const { ready } = await thawedWith(30_000);
    expect([await ready(), await ready()]).toEqual([
      ['user-1', 5000],
      ['user-1', 0],
    ]);
  });

  it('returns the old credentials at timeoutMs instead of throwing', async () => {
    const { ready } = await thawedWith(30_000);
    expect(await ready(300)).toEqual(['user-1', 300]);
  });

  it('waits for the new credentials if the old ones expire in the meantime', async () => {
    const { ready } = await thawedWith(2000);
    expect(await ready()).toEqual(['user-2', 20_000]);
  });
});

it('lease.ready() waits for an overdue token renewal after a process freeze, and returns as soon as it completes', async () => {
  const { fake, clock, server, user, rotate, timed } = await leasedUser();
  const role = { role_id: 'app', token_policies: ['app'], token_ttl: '100s', token_max_ttl: '1h' };
  fake.seed({ approle: { app: role } });
  await rotate();
  server.latencyMs = 200;
  clock.freeze(80_000);
  expect(await timed(user.ready().then(({ username }) => username))).toEqual(['user-2', 200]);
});
