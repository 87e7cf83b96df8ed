import { describe, expect, it, vi } from 'vitest';
import { setUpPool } from './pool-setup.ts';

const lookup = { path: '/v1/sys/leases/lookup' };

describe('pgPool, if the database rejects logins of a user that still has an open connection,', () => {
  it('gets a new user if that user has lost its CONNECT privilege', async () => {
    const { pool, clock, database, query } = await setUpPool();
    await pool.connect();
    await clock.advance(60_000);
    database.rejects = user => (user === 'user-1' ? '42501' : undefined);
    expect([await query(), await query()]).toEqual(['42501', 'user-2']);
  });

  it.each([
    ['switches to the replacement user if its second login attempt succeeds', 1, 'user-2'],
    [
      'requests another user from Vault if the replacement user is always rejected too',
      Number.POSITIVE_INFINITY,
      'user-3',
    ],
  ])('%s', async (_, rejections, expected) => {
    const { pool, clock, database, rotate, query } = await setUpPool();
    await pool.connect();
    await rotate();
    await clock.advance(60_000);
    let left = rejections;
    database.rejects = user => (user === 'user-1' || (user === 'user-2' && left-- > 0) ? '28P01' : undefined);
    expect(await query()).toBe(expected);
  });
});

describe('pgPool, after a query fails for a missing privilege,', () => {
  it.each([
    ['looks up the lease of the current user to detect a revocation', false, 1],
    ['sends no lease lookup if the user of that query was already replaced', true, 0],
  ])('%s', async (_, isReplaced, lookups) => {
    const { fake, pool, rotate, timed, userOf } = await setUpPool();
    const client = await pool.connect();
    if (isReplaced) await rotate();
    await timed(userOf(client, 'FAIL 42501'));
    expect(fake.requests.match(lookup).length).toBe(lookups);
  });

  it('sends no lookup for a lease that has expired', async () => {
    const { fake, pool, clock, timed, userOf } = await setUpPool({}, { ttl: '10s', maxTtl: '10s' });
    const client = await pool.connect();
    fake.faults.on({ path: '/v1/database/creds/app' }).respond(500);
    await clock.advance(11_000);
    expect([(await timed(userOf(client)))[0], fake.requests.match(lookup).length]).toEqual(['42501', 0]);
    // The pool still waits for new credentials, which keeps the process alive.
    await clock.advance(60_000);
  });
});

describe('the trial login with which pgPool checks a new database user after credential rotation', () => {
  it.each([
    ['delays a query by at most a second if it hangs', false, 1000],
    ['delays no query once an earlier attempt has failed', true, 0],
  ])('%s', async (_, hasFailed, delayMs) => {
    const { pool, clock, database, rotate, query, timed, userOf } = await setUpPool();
    await query();
    database.rejects = () => '28P01';
    await rotate();
    if (hasFailed) await query();
    await clock.advance(100);
    const connect = vi.spyOn(database.Client.prototype, 'connect').mockImplementation(() => {});
    expect([await timed(userOf(pool)), connect.mock.calls.length > 0]).toEqual([['user-1', delayMs], true]);
    // The wait for the trial login keeps the process alive.
    await clock.advance(1000);
  });

  it('is not attempted after the lease set was closed', async () => {
    const { pool, clock, database, leases, rotate } = await setUpPool();
    const client = await pool.connect();
    await rotate();
    client.release();
    await leases.close();
    await clock.advance(2000);
    expect(database.logins.map(({ user }) => user)).toEqual(['user-1']);
  });
});
