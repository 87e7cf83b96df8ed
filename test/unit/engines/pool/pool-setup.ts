import pg from 'pg';
import { createPgPool } from '../../../../src/engines/database/pg-pool.ts';
import { type LeasedUser, leasedUser } from '../../../support/leased-user.ts';
import { MemoryPostgres } from '../../../support/memory-postgres.ts';

interface PoolSetup extends LeasedUser {
  readonly database: MemoryPostgres;
  readonly pool: pg.Pool;
  readonly errors: unknown[];
  userOf(target: pg.Pool | pg.PoolClient, text?: string): Promise<string>;
  /** Returns the user that ran a query, or the error's code. */
  query(text?: string): Promise<string>;
  transaction(): Promise<string>;
}

/** A real `pg.Pool` over a lease of the fake and a database in memory, on virtual time. */
export async function setUpPool(
  config: pg.PoolConfig = {},
  lease: Parameters<typeof leasedUser>[0] = {},
): Promise<PoolSetup> {
  const world = await leasedUser(lease);
  const database = new MemoryPostgres(name => world.users.has(name));
  const settings = { Client: database.Client, idleTimeoutMillis: 0, ...config };
  const pool = createPgPool(world.clock, pg.Pool, world.user, settings);
  const errors: unknown[] = [];
  pool.on('error', error => errors.push(Object(error).code));

  const userOf = async (target: pg.Pool | pg.PoolClient, text = 'SELECT 1'): Promise<string> =>
    (await target.query(text)).rows[0].user;

  /** Releases its connection without an error, as ORMs do after a failed transaction. */
  async function inTransaction(): Promise<string> {
    const client = await pool.connect();
    return await userOf(client).finally(() => client.release());
  }

  return {
    ...world,
    database,
    pool,
    errors,
    userOf,
    query: async (text?: string) => (await world.timed(userOf(pool, text)))[0],
    transaction: async () => (await world.timed(inTransaction()))[0],
  };
}
