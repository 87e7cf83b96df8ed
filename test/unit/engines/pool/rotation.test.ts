import pg from 'pg';
import { describe, expect, it } from 'vitest';
import { Secret } from '../../../../src/core/secret.ts';
import { createPgPool } from '../../../../src/engines/database/pg-pool.ts';
import { VaultError } from '../../../../src/index.ts';
import { failure } from '../../../support/failure.ts';
import { setUpPool } from './pool-setup.ts';

describe('pgPool during credential rotation', () => {
  it('closes a connection of the old user when it is released, and only then revokes that user', async () => {
    const { pool, database, users, clock, rotate, query, userOf } = await setUpPool();
    const busy = await pool.connect();
    await rotate();
    expect([await query(), await userOf(busy), [...users]]).toEqual([
      'user-2',
      'user-1',
      ['user-1', 'user-2'],
    ]);
    busy.release();
    await clock.advance(0);
    expect([database.connected, [...users]]).toEqual([['user-2'], ['user-2']]);
  });

  it('revokes the old user only when the last of its connections has closed', async () => {
    const { pool, users, clock, rotate, query } = await setUpPool();
    const [first, last] = [await pool.connect(), await pool.connect()];
    await rotate();
    await query();
    first.release();
    await clock.advance(61_000);
    expect([...users]).toEqual(['user-1', 'user-2']);
    last.release();
    await clock.advance(0);
    expect([...users]).toEqual(['user-2']);
  });

  it('does not fall back to an old user that was revoked after its last connection closed', async () => {
    const { pool, database, rotate, query } = await setUpPool();
    (await pool.connect()).release(true);
    await rotate();
    database.rejects = () => (database.logins.length < 4 ? '28P01' : undefined);
    expect(await query()).toBe('user-2');
    expect(database.logins.filter(({ user }) => user === 'user-1')).toHaveLength(1);
  });

  it('attempts only one login as the new user, however many queries start at once', async () => {
    const { pool, database, rotate, timed, userOf } = await setUpPool();
    for (const client of [await pool.connect(), await pool.connect()]) client.release();
    database.rejects = user => (user === 'user-1' ? undefined : '28P01');
    await rotate();
    await timed(Promise.all([userOf(pool), userOf(pool)]));
    expect(database.logins.filter(({ user }) => user === 'user-2')).toHaveLength(1);
  });

  it('closes only the idle connections that are past their lifetime', async () => {
    const { pool, database, clock } = await setUpPool({ maxLifetimeSeconds: 10 });
    const older = await pool.connect();
    await clock.advance(5000);
    for (const client of [older, await pool.connect()]) client.release();
    await clock.advance(5000);
    expect(database.open.size).toBe(1);
  });

  it('does not hand out an idle connection of the old user', async () => {
    const { pool, database, rotate, query } = await setUpPool();
    for (const client of [await pool.connect(), await pool.connect()]) client.release();
    await rotate();
    expect([await query(), database.connected]).toEqual(['user-2', ['user-2']]);
  });

  it('closes the idle connections of the old user at the end of their lifetime, without any query', async () => {
    const { database, users, clock, rotate, query } = await setUpPool();
    await query();
    await rotate();
    await clock.advance(302_000);
    expect([database.connected, [...users]]).toEqual([[], ['user-2']]);
  });

  it('keeps the old user while the database rejects the new one, and requests no third user', async () => {
    const { database, users, clock, rotate, query } = await setUpPool();
    await query();
    database.rejects = user => (user === 'user-1' ? undefined : '28P01');
    await rotate();
    for (let second = 0; second < 45; second++) {
      expect(await query()).toBe('user-1');
      await clock.advance(1000);
    }
    expect([...users]).toEqual(['user-1', 'user-2']);
    database.rejects = () => undefined;
    await clock.advance(2000);
    expect([await query(), database.connected]).toEqual(['user-2', ['user-2']]);
  });

  it('opens further connections as the old user while the database rejects the new user', async () => {
    const { pool, database, rotate, timed, userOf } = await setUpPool();
    await pool.connect();
    database.rejects = user => (user === 'user-1' ? undefined : '28P01');
    await rotate();
    expect(await timed(userOf(pool))).toEqual(['user-1', 0]);
  });

  it('keeps the old user and backs off if the login as the new user fails with ECONNRESET', async () => {
    const { database, rotate, query } = await setUpPool();
    await query();
    database.rejects = () => 'ECONNRESET';
    await rotate();
    for (let count = 0; count < 10; count++) expect(await query()).toBe('user-1');
    expect(database.logins).toHaveLength(2);
  });

  it('switches to the new user even if the database has no free connection slot for a trial login', async () => {
    const { database, rotate, query } = await setUpPool({ max: 1 });
    await query();
    database.rejects = () => (database.open.size > 0 ? '53300' : undefined);
    await rotate();
    expect(await query()).toBe('user-2');
  });

  it('closes a connection after maxLifetimeSeconds, but not while it is checked out', async () => {
    const { pool, database, clock } = await setUpPool({ maxLifetimeSeconds: 10 });
    const [busy, idle] = [await pool.connect(), await pool.connect()];
    idle.release();
    await clock.advance(10_000);
    expect([database.open.size, pool.expiredCount]).toEqual([1, 1]);
    busy.release();
    expect([database.open.size, pool.expiredCount]).toEqual([0, 0]);
  });

  it('removes the password from each client, because pg attaches clients to errors', async () => {
    const { pool } = await setUpPool();
    expect(await pool.connect()).toMatchObject({ password: null, connectionParameters: { password: null } });
  });
});

describe('pgPool, if the database rejects its login,', () => {
  it('retries with exponential backoff, and fails after 5 s if it has never logged in', async () => {
    const { pool, database, timed, userOf } = await setUpPool();
    database.rejects = () => '28P01';
    const results = await Promise.all([timed(userOf(pool)), userOf(pool).catch(error => error.code)]);
    expect(results).toEqual([['28P01', 5000], '28P01']);
    expect(database.logins.length).toBeLessThan(12);
  });

  it('throws a retryable TIMEOUT after 30 s if earlier logins succeeded and Vault is down', async () => {
    const { pool, clock, server, database, users, query, timed, userOf } = await setUpPool();
    await query();
    await clock.advance(60_000);
    server.isDown = true;
    users.clear();
    database.restart();
    const [error, tookMs] = await timed(failure(userOf(pool)));
    expect(String(error)).toContain('the database rejects the credentials');
    expect([error, tookMs]).toMatchObject([{ code: 'TIMEOUT', retryable: true }, 30_000]);
  });

  it('stops retrying after connectionTimeoutMillis if that is shorter than 5 s', async () => {
    const { pool, database, timed, userOf } = await setUpPool({ connectionTimeoutMillis: 2000 });
    database.rejects = () => '28000';
    expect(await timed(userOf(pool))).toEqual(['28000', 2000]);
  });

  it.each([
    ['08P01 SASL authentication failed', 'user-1'],
    ['08P01 no such user', 'user-1'],
    ['08P01 no more connections allowed', '08P01'],
  ])('retries PgBouncer error "%s" only if it is about authentication', async (error, result) => {
    const { database, query } = await setUpPool();
    database.rejects = () => (database.logins.length === 0 ? error : undefined);
    expect(await query()).toBe(result);
  });

  it('does not retry an error that is not about the user, such as an unknown database', async () => {
    const { pool, database, timed, userOf } = await setUpPool();
    database.rejects = () => '3D000';
    expect([await timed(userOf(pool)), database.logins.length]).toEqual([['3D000', 0], 1]);
  });
});

describe('pgPool during a Vault outage', () => {
  /** The server is down, the lease has expired, and the database accepts no new connection of its user. */
  async function outage(maxLifetimeSeconds = 60) {
    const world = await setUpPool({ maxLifetimeSeconds }, { ttl: '50s' });
    await world.query();
    world.server.isDown = true;
    await world.clock.advance(70_000);
    // The fake drops the expired user, which a server that is down would not.
    expect(world.users.has('user-1')).toBe(false);
    world.users.add('user-1');
    world.database.rejects = user => (user === 'user-1' ? '28P01' : undefined);
    return world;
  }

  it('serves all queries on its open connection, even past maxLifetimeSeconds and after a failed statement', async () => {
    const { pool, database, query, timed, userOf } = await outage();
    expect(await query('FAIL 22012')).toBe('22012');
    const [names] = await timed(Promise.all([userOf(pool), userOf(pool), userOf(pool)]));
    expect([names, database.connected]).toEqual([['user-1', 'user-1', 'user-1'], ['user-1']]);
  });

  it('runs SELECT 1 on a connection after a failed statement, which may have left a transaction open', async () => {
    const { database, server, clock, query } = await setUpPool({ maxLifetimeSeconds: 0 }, { ttl: '1000s' });
    await query();
    server.isDown = true;
    await clock.advance(800_000); // The renewals fail, but the user is still valid.
    expect([await query('FAIL 22012'), await query(), database.logins.length]).toEqual([
      '22012',
      'user-1',
      1,
    ]);
    expect(database.queries.slice(-2)).toEqual(['SELECT current_user', 'SELECT 1']);
  });

  it.each([
    ['closes a connection after a fatal error', { severity: 'FATAL', code: '25P03' }, 0],
    ['closes a connection after a connection exception', { severity: 'ERROR', code: '08006' }, 0],
    ['closes a connection after a database shutdown error', { severity: 'ERROR', code: '57P01' }, 0],
    ['closes a connection after a query timeout in the driver', {}, 0],
    ['keeps a connection after the statement error 22008', { severity: 'ERROR', code: '22008' }, 1],
  ])('%s', async (_, fields, open) => {
    const { database, query } = await outage();
    const fail = (_text: string, _values: unknown, done: (error: Error) => void): void =>
      queueMicrotask(() => done(Object.assign(new Error('failed'), fields)));
    for (const client of database.open) {
      const run = Object(client).query.bind(client);
      Object.assign(client, {
        query: (...args: Parameters<typeof fail>) => (args[0] === 'BREAK' ? fail(...args) : run(...args)),
      });
    }
    await query('BREAK');
    expect(database.open.size).toBe(open);
  });

  it('fails a waiting query at once when the pool is ended', async () => {
    const { pool, clock, timed, userOf } = await outage();
    const busy = pool.connect();
    await timed(busy);
    const waiting = userOf(pool).catch(error => error.message);
    await clock.advance(3100);
    const ended = pool.end();
    const [message, tookMs] = await timed(waiting);
    expect([message, tookMs <= 100]).toEqual([expect.stringContaining('after calling end'), true]);
    (await busy).release();
    await ended;
  });

  it('closes its idle connection when the LeaseSet is closed, without waiting for a query', async () => {
    const { database, leases, clock } = await outage();
    await leases.close({ revoke: false });
    await clock.advance(2000);
    expect(database.connected).toEqual([]);
  });

  it('closes a connection that its caller releases with an error', async () => {
    const { pool, database, timed, userOf } = await outage();
    await timed(
      pool.connect().then(client => userOf(client, 'FAIL 22012').catch(error => client.release(error))),
    );
    expect(database.connected).toEqual([]);
  });

  it('recovers when Vault stops denying new credentials, and does not throw that old denial in the next outage', async () => {
    const { database, server, users, clock, query } = await outage();
    Object.assign(server, { isDown: false, denies: true });
    await clock.advance(5000);
    expect(await query()).toBe('PERMISSION_DENIED');
    server.denies = false;
    await clock.advance(5000);
    const user = await query();
    server.isDown = true;
    await clock.advance(70_000);
    expect(users.has(user)).toBe(false);
    users.add(user);
    expect([await query(), database.connected]).toEqual(['user-2', ['user-2']]);
  });

  it('keeps idle connections open despite idleTimeoutMillis, and switches to a new user when Vault recovers', async () => {
    const { pool, database, server, clock, query } = await outage();
    expect(pool.options.min).toBe(pool.options.max);
    server.isDown = false;
    await clock.advance(5000);
    expect([await query(), database.connected, pool.options.min]).toEqual(['user-2', ['user-2'], 0]);
  });

  it('closes its connections and throws PERMISSION_DENIED if Vault recovers but denies new credentials', async () => {
    const { database, server, clock, query } = await outage(3600);
    Object.assign(server, { isDown: false, denies: true });
    await clock.advance(5000);
    expect([await query(), database.connected]).toEqual(['PERMISSION_DENIED', []]);
    database.rejects = () => undefined;
    expect(await query()).toBe('PERMISSION_DENIED');
  });
});

it('pgPool with a static role keeps its connections when the password rotates, and uses the cached one in an outage', async () => {
  const { clock, database } = await setUpPool();
  let read = async () => ({ username: 'user-1', password: 'first' });
  const pool = createPgPool(clock, pg.Pool, () => read(), { Client: database.Client });
  const first = await pool.connect();
  read = async () => ({ username: 'user-1', password: 'second' });
  database.rejects = (_, password) => (password === 'second' ? undefined : '28P01');
  const second = await pool.connect();
  read = () => Promise.reject(new VaultError('SEALED', 'sealed'));
  const third = await pool.connect();
  first.release();
  expect(database.open.size).toBe(3);
  for (const client of [second, third]) client.release();
  await pool.end();
});

it('pgPool rejects credentials without a username, for which pg would use PGUSER', async () => {
  const { clock, database } = await setUpPool();
  const pool = createPgPool(clock, pg.Pool, async () => ({}) as never, { Client: database.Client });
  await expect(pool.connect()).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  expect(database.logins).toEqual([]);
});

it('pgPool logs in with the value of a Secret that its function returns', async () => {
  const { clock, database } = await setUpPool();
  database.rejects = (_, password) => (password === 'first' ? undefined : '28P01');
  const read = async () => ({ username: 'user-1', password: new Secret('first') });
  const pool = createPgPool(clock, pg.Pool, read, { Client: database.Client });
  (await pool.connect()).release();
  expect(database.open.size).toBe(1);
  await pool.end();
});
