// Credentials that the database does not accept yet, as on a lagging replica, or not any more.
import { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Pool } from 'pg';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { pgPool } from '../../../src/engines/database/index.ts';
import { VaultError } from '../../../src/index.ts';
import { type Postgres, startPostgres } from '../../servers/start-postgres.ts';
import { configFor, createUser, fakeLease, pg } from './pool-setup.ts';

let postgres: Postgres;
beforeAll(async () => {
  postgres = await startPostgres();
});
afterAll(() => postgres?.stop());

const patiently = { timeout: 30_000 };
const userOf = async (pool: Pool): Promise<string> =>
  (await pool.query('SELECT session_user, pg_sleep(0.01)')).rows[0].session_user;

/** A `Client` class that records when each login failed. */
function recordingClient(failuresMs: number[]): typeof pg.Client {
  return class extends pg.Client {
    override connect(callback?: (error: Error) => void): never {
      return super.connect((error: Error) => {
        if (error) failuresMs.push(performance.now());
        callback?.(error);
      }) as never;
    }
  };
}

it('pgPool keeps using the old database user until the new one can log in, and retries the new one with backoff', async () => {
  await using lease = await fakeLease(postgres, 1);
  const { user, session, revoked } = lease;
  const old = user.data.username;
  await createUser(postgres, user.data);
  const failuresMs: number[] = [];
  const pool = pgPool(pg.Pool, user, { ...configFor(postgres), max: 3, Client: recordingClient(failuresMs) });
  await userOf(pool);

  await session.login();
  await vi.waitUntil(() => user.data.username !== old, patiently);
  expect(await userOf(pool)).toBe(old);
  while (failuresMs.length < 6)
    expect(await Promise.all(Array.from({ length: 6 }, () => userOf(pool)))).toEqual(Array(6).fill(old));
  expect([pool.totalCount, revoked]).toEqual([3, []]);
  for (const [index, delayMs] of [50, 100, 200, 400, 800].entries())
    expect(Number(failuresMs[index + 1]) - Number(failuresMs[index])).toBeGreaterThanOrEqual(delayMs);

  await createUser(postgres, user.data);
  await vi.waitUntil(async () => (await userOf(pool)) === user.data.username, patiently);
  await vi.waitFor(() => expect(revoked).toEqual([old]), patiently);
  await pool.end();
});

it('pgPool retries its first connection while the database still rejects the newly issued user', async () => {
  await using lease = await fakeLease(postgres, 2);
  await createUser(postgres, lease.user.data);
  // The rejections are simulated, because a busy machine may not create a user within the time for retries.
  let rejections = 4;
  class Client extends pg.Client {
    override connect(callback?: (error: Error) => void): never {
      if (rejections-- <= 0) return super.connect((error: Error) => callback?.(error)) as never;
      return callback?.(
        Object.assign(new Error('password authentication failed'), { code: '28P01' }),
      ) as never;
    }
  }
  const pool = pgPool(pg.Pool, lease.user, { ...configFor(postgres), Client });
  expect(await userOf(pool)).toBe(lease.user.data.username);
  await pool.end();
});

it('pgPool fails a query if the database keeps rejecting the user, or if the Vault session is closed', async () => {
  await using lease = await fakeLease(postgres, 3);
  const pool = pgPool(pg.Pool, lease.user, configFor(postgres));
  await expect(userOf(pool)).rejects.toMatchObject({ code: '28P01' });
  await createUser(postgres, lease.user.data);
  await userOf(pool);
  await lease.session.close();
  await expect(userOf(pool)).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
  await pool.end();
});

it('pgPool with a static role uses the old password while the database rejects the new one or Vault fails', async () => {
  const login = { username: 'reports', password: 'old' };
  await createUser(postgres, login);
  let read = async () => login;
  const pool = pgPool(pg.Pool, () => read(), configFor(postgres));
  const held = [await pool.connect()];
  read = async () => ({ ...login, password: 'new' });
  held.push(await pool.connect());
  await postgres.sql(`ALTER ROLE reports PASSWORD 'new'`);
  held.push(await pool.connect());
  read = () => Promise.reject(new VaultError('PERMISSION_DENIED', 'denied'));
  held.push(await pool.connect());
  read = () => new Promise(() => {});
  held.push(await pool.connect());
  expect(pool.totalCount).toBe(5);
  for (const client of held) client.release();
  await pool.end();
});

it('pgPool fails queries instead of using a revoked database user while Vault denies new credentials', async () => {
  await using lease = await fakeLease(postgres, 4);
  const { user, root } = lease;
  await createUser(postgres, user.data);
  const pool = pgPool(pg.Pool, user, configFor(postgres));
  const old = await userOf(pool);
  await root.sys.policies.write('app', 'path "other" { capabilities = ["read"] }');
  await root.request('POST /sys/leases/revoke', { body: { lease_id: user.leaseId } });
  const denied = { code: 'PERMISSION_DENIED' };
  await expect(user.ready({ verify: true })).rejects.toMatchObject(denied);
  // The pauses let the lease retry, which must not bring the old user back.
  for (const pauseMs of [0, 1100, 1100]) {
    await pause(pauseMs);
    await expect(userOf(pool)).rejects.toMatchObject(denied);
  }
  expect(pool.totalCount).toBe(0);

  await root.sys.policies.write('app', 'path "database/creds/app" { capabilities = ["read"] }');
  await vi.waitUntil(() => user.data.username !== old, patiently);
  await createUser(postgres, user.data);
  expect(await userOf(pool)).toBe(user.data.username);
  await pool.end();
});

it('pgPool with a static role waits for a slow read from Vault if the database rejects the cached password', async () => {
  const login = { username: 'slow', password: 'old' };
  await createUser(postgres, login);
  let read = async () => login;
  const pool = pgPool(pg.Pool, () => read(), { ...configFor(postgres), maxUses: 1 });
  await userOf(pool);
  await postgres.sql(`ALTER ROLE slow PASSWORD 'new'`);
  read = () => pause(1300).then(() => ({ ...login, password: 'new' }));
  expect(await userOf(pool)).toBe('slow');
  await pool.end();
});

it('pgPool rotates the user even if the database has no spare connection', async () => {
  await using lease = await fakeLease(postgres, 5);
  const { user, session, revoked } = lease;
  const old = user.data.username;
  await createUser(postgres, user.data);
  await postgres.sql('CREATE DATABASE crowded CONNECTION LIMIT 1');
  const pool = pgPool(pg.Pool, user, { ...configFor(postgres), database: 'crowded', max: 1 });
  await userOf(pool);
  await session.login();
  await vi.waitUntil(() => user.data.username !== old, patiently);
  await createUser(postgres, user.data);
  await vi.waitFor(async () => expect(await userOf(pool)).toBe(user.data.username), patiently);
  await vi.waitFor(() => expect(revoked).toEqual([old]), patiently);
  await pool.end();
});

it("pgPool leaves no unused socket during a credential rotation when pg's `stream` option creates the sockets", async () => {
  await using lease = await fakeLease(postgres, 6);
  const { user, session } = lease;
  const old = user.data.username;
  await createUser(postgres, user.data);
  const sockets: Socket[] = [];
  const stream = () => sockets[sockets.push(new Socket()) - 1];
  const pool = pgPool(pg.Pool, user, { ...configFor(postgres), stream });
  await userOf(pool);
  await session.login();
  await vi.waitUntil(() => user.data.username !== old, patiently);
  await createUser(postgres, user.data);
  await vi.waitUntil(async () => (await userOf(pool)) === user.data.username, patiently);
  await pool.end();
  expect(sockets.filter(socket => !socket.bytesWritten).length).toBe(0);
});
