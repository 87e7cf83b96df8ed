import pg from 'pg';
import { createPgPool } from '../../../src/engines/database/pg-pool.ts';
import type { Lease } from '../../../src/secrets/index.ts';
import { MemoryPostgres } from '../../support/memory-postgres.ts';
import type { World } from './world.ts';

export type User = Lease<{ username: string; password: string }>;

/** Something that uses a database user every two seconds. */
export interface Consumer {
  readonly kind: 'pgPool' | 'another pool';
  readonly user: User;
  /** When a query last succeeded. */
  workedMs: number;
  /** Closes all connections, as a restart of the database does. */
  disconnect(): void;
  stop(): Promise<void>;
}

export function startPgPool(world: World, user: User): Consumer {
  const database = new MemoryPostgres(name => world.alive().includes(name));
  database.rejects = name => (world.expiredInDatabase.has(name) ? '28P01' : undefined);
  const pool = createPgPool(world.clock, pg.Pool, user, { Client: database.Client, idleTimeoutMillis: 0 });
  pool.on('error', () => {});
  async function transaction(): Promise<void> {
    const client = await pool.connect();
    await client.query('SELECT 1').finally(() => client.release());
  }
  return underLoad(world, { kind: 'pgPool', user, disconnect: () => database.restart() }, transaction, () =>
    pool.end(),
  );
}

/** Follows the manual's recipe for other pools, with a connection for each query. */
export function startOtherPool(world: World, user: User): Consumer {
  async function query(): Promise<void> {
    const { username } = await user.ready({ timeoutMs: 2000 }).catch(() => user.data);
    if (world.alive().includes(username) && !world.expiredInDatabase.has(username)) return;
    user.reissue();
    throw new Error('password authentication failed');
  }
  return underLoad(world, { kind: 'another pool', user, disconnect() {} }, query, async () => {});
}

function underLoad(
  { clock }: World,
  parts: Pick<Consumer, 'kind' | 'user' | 'disconnect'>,
  query: () => Promise<void>,
  end: () => Promise<void>,
): Consumer {
  let isRunning = true;
  const consumer: Consumer = {
    ...parts,
    workedMs: clock.monotonicMs(),
    stop() {
      isRunning = false;
      return end();
    },
  };
  void (async () => {
    for (; isRunning; await clock.sleep(2000)) {
      await query().then(
        () => Object.assign(consumer, { workedMs: clock.monotonicMs() }),
        () => {},
      );
    }
  })();
  return consumer;
}
