import { describe, expect, it, vi } from 'vitest';
import { VaultError } from '../../../../src/index.ts';
import { setUpPool } from './pool-setup.ts';

async function afterOneMinute(...args: Parameters<typeof setUpPool>) {
  const world = await setUpPool(...args);
  await world.query();
  await world.clock.advance(60_000);
  return world;
}

describe('pgPool, if its database user is dropped or locked out while the Vault lease is still valid,', () => {
  it('gets a new user after a database restore, without failing the pending query', async () => {
    const { pool, database, users, events, timed, userOf } = await afterOneMinute();
    users.clear();
    database.restart();
    const [name, tookMs] = await timed(userOf(pool));
    expect([name, tookMs < 1000]).toEqual(['user-2', true]);
    expect(events.slice(1, 3)).toMatchObject([
      { type: 'lost', code: 'CREDENTIALS_REJECTED' },
      { type: 'issued' },
    ]);
  });

  it('gets a new user even if the pool never logged in as the dropped user', async () => {
    const { clock, users, query } = await setUpPool();
    await clock.advance(60_000);
    users.clear();
    expect(await query()).toBe('user-2');
  });

  it('does not request a new user until 30 s after the dropped user was issued', async () => {
    const { pool, clock, database, users, query, timed, userOf } = await setUpPool();
    await query();
    await clock.advance(10_000);
    users.clear();
    database.restart();
    const [name, tookMs] = await timed(userOf(pool));
    expect([name, Math.floor(tookMs / 2000)]).toEqual(['user-2', 10]);
  });

  it('stops reusing a connection of the dropped user, even if the caller releases it without an error', async () => {
    const { users, transaction } = await afterOneMinute();
    users.clear();
    expect([await transaction(), await transaction()]).toEqual(['42501', 'user-2']);
  });

  it('gets a new user if the old one has lost its CONNECT privilege', async () => {
    const { database, query } = await afterOneMinute();
    database.rejects = user => (user === 'user-1' ? '42501' : undefined);
    database.restart();
    expect([await query(), await query()]).toEqual(['42501', 'user-2']);
  });

  it('gets a new user each time when eight users are dropped in a row, 20 s apart', async () => {
    const { clock, database, users, query } = await afterOneMinute();
    for (let loss = 1; loss <= 8; loss++) {
      users.clear();
      database.restart();
      await clock.advance(20_000);
      expect(await query()).toBe(`user-${loss + 1}`);
    }
  });

  it('gets a new user without backoff, even after four credential rotations during a database outage', async () => {
    const { clock, database, users, rotate, query } = await afterOneMinute();
    database.rejects = () => 'ECONNREFUSED';
    database.restart();
    for (let rotation = 0; rotation < 4; rotation++) {
      await rotate();
      await query();
    }
    await clock.advance(60_000);
    users.clear();
    database.rejects = () => undefined;
    expect(await query()).toBe('user-6');
  });

  it('gets a new user without backoff, even if the previous user was dropped too', async () => {
    const { pool, clock, users, rotate, timed, userOf } = await setUpPool();
    users.clear();
    await timed(userOf(pool));
    await rotate();
    users.clear();
    await clock.advance(30_000);
    expect((await timed(userOf(pool)))[0]).toBe('user-3');
  });

  it('requests another user if the database also rejects the replacement from an earlier credential rotation', async () => {
    const { clock, database, users, rotate, query } = await afterOneMinute();
    database.rejects = user => (user === 'user-2' ? '28P01' : undefined);
    await rotate();
    await clock.advance(60_000);
    expect(await query()).toBe('user-1');
    users.delete('user-1');
    database.restart();
    expect(await query()).toBe('user-3');
  });
});

it('pgPool gets a new user at once if Vault confirms that the lease of the current user was revoked', async () => {
  const { pool, session, user, database, query, timed, userOf } = await setUpPool();
  await query();
  await session.vault.write('sys/leases/revoke', { lease_id: user.leaseId });
  database.restart();
  const [name, tookMs] = await timed(userOf(pool));
  expect([name, tookMs < 1000]).toEqual(['user-2', true]);
});

it('pgPool closes its connections and throws LOGIN_FAILED if it needs a new database user but cannot log in to Vault', async () => {
  const { database, user, query } = await setUpPool();
  const error = new VaultError('LOGIN_FAILED', 'login failed', {
    cause: new VaultError('CREDENTIALS_REJECTED', 'invalid secret id'),
  });
  await query();
  vi.spyOn(user, 'usable', 'get').mockReturnValue(false);
  vi.spyOn(user, 'ready').mockRejectedValue(error);
  expect([await query(), database.connected]).toEqual(['LOGIN_FAILED', []]);
});

describe('pgPool requests no new user', () => {
  it.each(['42501', '42P01'])('after a query fails with SQLSTATE %s for a user that exists', async code => {
    const { pool, server, database, transaction, userOf } = await afterOneMinute();
    const client = await pool.connect();
    await expect(userOf(client, `FAIL ${code}`)).rejects.toMatchObject({ code });
    client.release();
    expect([await transaction(), server.issued, database.logins.length]).toEqual(['user-1', 1, 1]);
  });

  it.each(['57P03', '53300', 'ECONNREFUSED'])('while the database is unavailable (%s)', async code => {
    const { database, server, query } = await afterOneMinute();
    database.rejects = () => code;
    database.restart();
    expect([await query(), server.issued]).toEqual([code, 1]);
  });
});

describe('pgPool with a database that rejects one new user after another', () => {
  it('doubles the delay before it requests the next user, up to eight minutes', {
    tags: 'heavy',
  }, async () => {
    const { clock, database, events, query } = await setUpPool({ connectionTimeoutMillis: 100 });
    database.rejects = () => '28P01';
    while (clock.monotonicMs() < 1_560_000) {
      await query();
      await clock.advance(4900);
    }
    const times = events.filter(({ type }) => type === 'issued').map(({ at }) => at.getTime());
    const halfMinutes = times
      .slice(1)
      .map((atMs, index) => Math.floor((atMs - Number(times[index])) / 30_000));
    expect(halfMinutes).toEqual([1, 2, 4, 8, 16, 16]);
  });

  it('eventually logs in to a replica that receives each new user 45 s late', async () => {
    const { clock, database, query } = await setUpPool();
    const knownMs = new Map<string, number>();
    database.rejects = user => {
      if (!knownMs.has(user)) knownMs.set(user, clock.monotonicMs() + 45_000);
      return clock.monotonicMs() < Number(knownMs.get(user)) ? '28P01' : undefined;
    };
    let result = await query();
    while (result === '28P01' && clock.monotonicMs() < 90_000) result = await query();
    expect(result).toBe('user-2');
  });
});

describe('pgPool with a database restart during a transaction', () => {
  it('fails the transaction, reports the error once on the pool, and serves the next query', async () => {
    const { pool, database, errors, query, userOf } = await setUpPool();
    const client = await pool.connect();
    database.restart();
    await expect(userOf(client)).rejects.toThrow('connection error');
    client.release();
    expect([errors, await query()]).toEqual([['57P01'], 'user-1']);
  });

  it('throws no uncaught error if the pool has no listener', async () => {
    const { pool, database } = await setUpPool();
    pool.removeAllListeners('error');
    await pool.connect();
    expect(() => database.restart()).not.toThrow();
  });

  it('emits no extra pool error for an idle client, or for one with its own error listener', async () => {
    const { pool, database, errors } = await setUpPool();
    const [busy, idle] = [await pool.connect(), await pool.connect()];
    busy.on('error', () => {});
    idle.release();
    database.restart();
    expect(errors).toEqual(['57P01']);
  });
});
