import pg from 'pg';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type DatabaseCredentials, pgPool } from '../../../../src/engines/database/index.ts';
import { VaultError } from '../../../../src/index.ts';
import type { CallOptions } from '../../../../src/routes.ts';
import { MemoryPostgres } from '../../../support/memory-postgres.ts';

const first = { username: 'app', password: 'first' };

/** A pool for a static role, over a database that knows every user. */
function staticPool(config: pg.PoolConfig = {}) {
  const database = new MemoryPostgres(() => true);
  class Client extends database.Client {
    constructor(config: pg.ClientConfig = {}) {
      super();
      this.user = config.user ?? '';
    }
  }
  const read = vi.fn(async (_: CallOptions): Promise<DatabaseCredentials> => first);
  const pool = pgPool(pg.Pool, read, { Client, ...config } as pg.PoolConfig);
  return { database, read, pool, PoolClient: Object(pool).Client as typeof pg.Client };
}

/** Returns `connected` or the error's code, and how long that took. */
async function connecting(pool: pg.Pool): Promise<[string, number] | undefined> {
  const fromMs = Date.now();
  let outcome: [string, number] | undefined;
  void pool
    .connect()
    .then(
      () => 'connected',
      error => error.code ?? error.message,
    )
    .then(result => {
      outcome = [result, Date.now() - fromMs];
    });
  await vi.advanceTimersByTimeAsync(0);
  while (outcome === undefined && Date.now() - fromMs < 40_000) await vi.advanceTimersByTimeAsync(500);
  return outcome;
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('pgPool with a static role', () => {
  it.each([
    [undefined, 1000],
    [10_000, 1000],
    [600, 300],
  ])(
    'and connectionTimeoutMillis: %s falls back to the cached password if Vault hangs for %i ms',
    async (connectionTimeoutMillis, waitMs) => {
      const { pool, read } = staticPool({ connectionTimeoutMillis });
      await pool.connect();
      read.mockReturnValue(new Promise(() => {}));
      expect(await connecting(pool)).toEqual(['connected', waitMs]);
      expect(read.mock.lastCall?.[0].signal?.aborted).toBe(true);
    },
  );

  it('waits for a slow Vault to return the new password after the database has rejected the cached one', async () => {
    const { pool, database, read } = staticPool();
    await pool.connect();
    database.rejects = (_, password) => (password === 'second' ? undefined : '28P01');
    read.mockImplementation(
      () => new Promise(resolve => setTimeout(resolve, 5000, { ...first, password: 'second' })),
    );
    expect((await connecting(pool))?.[0]).toBe('connected');
  });

  it('waits at most 30 s for Vault after the database has rejected the cached password', async () => {
    const { pool, database, read } = staticPool();
    await pool.connect();
    database.rejects = () => '28P01';
    read.mockResolvedValueOnce(first).mockReturnValue(new Promise(() => {}));
    expect(await connecting(pool)).toEqual(['28P01', 30_050]);
  });

  it("throws Vault's error at once if the first read of the password fails", async () => {
    const { pool, read } = staticPool();
    read.mockRejectedValue(new VaultError('SEALED', 'sealed'));
    expect(await connecting(pool)).toEqual(['SEALED', 0]);
  });

  it('limits its first read of the password to connectionTimeoutMillis', async () => {
    const timeout = vi.spyOn(AbortSignal, 'timeout');
    const { pool, read } = staticPool({ connectionTimeoutMillis: 5000 });
    await pool.connect();
    expect(timeout).toHaveBeenCalledExactlyOnceWith(5000);
    expect(read.mock.lastCall?.[0].signal).toBe(timeout.mock.results[0]?.value);
  });

  it("throws Vault's error if Vault is sealed and the database rejects the cached password", async () => {
    const { pool, database, read } = staticPool({ connectionTimeoutMillis: 1000 });
    await pool.connect();
    database.rejects = () => '28P01';
    read.mockRejectedValue(new VaultError('SEALED', 'sealed'));
    expect(await connecting(pool)).toEqual(['SEALED', 1000]);
  });

  it('throws a TypeError of the credentials callback instead of using the cached password', async () => {
    const { pool, read } = staticPool();
    await pool.connect();
    read.mockRejectedValue(new TypeError('a bug'));
    expect(await connecting(pool)).toEqual(['a bug', 0]);
  });
});

describe('a standalone pg client, created with new pool.Client() from a pgPool,', () => {
  it.each([
    ['the user in its own config', { user: 'admin' }, 'admin'],
    ["the pool's user if its own config has none", {}, 'app'],
  ])('logs in as %s', async (_, config, user) => {
    const { PoolClient, database } = staticPool();
    await new Promise(resolve => new PoolClient(config).connect(resolve));
    expect(database.connected).toEqual([user]);
  });

  it('does not log in if end() is called while it waits for the credentials', async () => {
    const { PoolClient, database } = staticPool();
    const client = new PoolClient();
    const connected = client.connect();
    void client.end();
    await expect(connected).rejects.toThrow('Connection terminated');
    expect(database.logins).toEqual([]);
  });
});
