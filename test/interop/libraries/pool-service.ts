// The service of test/model/credentials/one-pool.ts, with the recipes of docs/database.md. A process, so that it can be frozen.
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import knex from 'knex';
import pg from 'pg';
import { database, pgPool } from '../../../src/engines/database/index.ts';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import type { Command, Report, Settings } from '../../model/credentials/one-pool.ts';

const { addresses, roleId, secretId, port }: Settings = JSON.parse(process.env['POOL_SETTINGS'] ?? '');
const vault = new VaultClient({ address: addresses[0] ?? '', nodes: addresses.slice(1) });
const session = await openSession(vault, appRole({ roleId, secretId }));
const where = { host: '127.0.0.1', port, database: 'postgres' };
const db = database(session);

const user = await new LeaseSet(session).issue(db.leased('app'));
const pool = pgPool(pg.Pool, user, { ...where, max: 4, idleTimeoutMillis: 0 });
const staticPool = pgPool(pg.Pool, call => db.staticCredentials('legacy', call), {
  connectionString: `postgresql://127.0.0.1:${port}/postgres`,
  max: 1,
  maxLifetimeSeconds: 1,
});
for (const each of [pool, staticPool]) each.on('error', () => {});
const orm = drizzle(pool);
const builder = knex({ client: 'pg', connectionPool: pool });

const other = await new LeaseSet(session, { revokeAfterMs: 8000 }).issue(db.leased('app'));
const ownPool = knex({
  client: 'pg',
  pool: { min: 0, max: 1, maxConnectionLifetimeMillis: 500 },
  async connection() {
    const login = await other.ready({ timeoutMs: 2000 }).catch(() => other.data);
    const { usable } = other;
    const expirationChecker = () => other.data !== login || other.usable !== usable;
    return { ...where, user: login.username, password: login.password, expirationChecker };
  },
});

const text = 'SELECT current_user AS name, pg_sleep(0.1) FROM orders';
const ways = Object.entries<() => PromiseLike<{ rows: Record<string, unknown>[] }>>({
  pg: () => pool.query(text),
  drizzle: () => orm.transaction(transaction => transaction.execute(sql.raw(text))),
  knex: () => builder.transaction(transaction => transaction.raw(text)),
  knexPool: () => ownPool.raw(text),
  static: () => staticPool.query(text),
});

const report: Report = { queries: 0, longestQueue: 0, failures: [], logins: [], users: {} };
session.onEvent(event => event.type === 'login' && report.logins.push(event.reason));

async function query([way, send]: (typeof ways)[number]): Promise<void> {
  try {
    const name = String((await send()).rows[0]?.['name']);
    report.users[way] = [...new Set(report.users[way]).add(name)];
    report.queries++;
    report.longestQueue = Math.max(report.longestQueue, pool.waitingCount);
  } catch (error) {
    report.failures.push(`${way}: ${error}`);
  }
}

let busy = true;
const loops = ways.flatMap(way =>
  Array.from({ length: 8 }, async () => {
    while (busy && report.failures.length === 0) await query(way);
  }),
);

const commands: Record<Command, () => unknown> = {
  report() {},
  login: () => session.login(),
  async rest() {
    busy = false;
    await Promise.all(loops);
  },
  queryAll: () => Promise.all(ways.map(query)),
  queryPg: () => Promise.all(ways.slice(0, 1).map(query)),
  async close() {
    await Promise.all([pool.end(), staticPool.end(), ownPool.destroy()]);
    await session.close();
  },
};
process.on('message', async (command: Command) => {
  await commands[command]();
  process.send?.(report);
});
process.once('disconnect', () => process.exit());
process.send?.(report);
