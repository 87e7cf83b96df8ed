import knex from 'knex';
import pg from 'pg';
import { expect, it, vi } from 'vitest';
import { database, pgPool } from '../../../src/engines/database/index.ts';
import { openSession } from '../../../src/index.ts';
import { type LeaseEvent, LeaseSet } from '../../../src/secrets/index.ts';
import { pause, startSessionServer } from '../../e2e/live/session-setup.ts';
import { unsealWith } from '../../servers/index.ts';
import { createUserSql, startPostgres } from '../../servers/start-postgres.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';

const ttlSeconds = 6;
const patiently = { timeout: 60_000, interval: 200 };
// `session_user` itself fails once the user is dropped. This name is null then.
const text = `SELECT usename AS name, pg_sleep(0.02) FROM orders, pg_stat_activity WHERE pid = pg_backend_pid()`;

type Query = () => PromiseLike<{ rows: { name: string | null }[] }>;

/** Runs a query in a loop for each of `callers`, until `stop`. */
function startLoad(query: Query, callers: number) {
  const seen = { succeeded: 0, slowestMs: 0, failures: [] as string[], user: '' };
  let running = true;
  const loops = Array.from({ length: callers }, async () => {
    while (running) {
      const startMs = performance.now();
      try {
        seen.user = (await query()).rows[0]?.name ?? seen.user;
        seen.succeeded++;
      } catch (error) {
        seen.failures.push(String(error));
      }
      seen.slowestMs = Math.max(seen.slowestMs, Math.round(performance.now() - startMs));
      await pause(20);
    }
  });
  return {
    seen,
    async stop() {
      running = false;
      await Promise.all(loops);
    },
  };
}

async function inTransaction(pool: pg.Pool): Promise<pg.QueryResult> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await client.query(text);
    await client.query('COMMIT');
    return result;
  } finally {
    client.release();
  }
}

for (const flavor of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(flavor, 'Vault staying sealed past the token and lease TTLs', () => {
    it('causes no failed query in pgPool, just as in a pg.Pool with a fixed password', async ({
      annotate,
    }) => {
      await using postgres = await startPostgres();
      await using server = await startSessionServer({ flavor, storage: 'inmem' });
      await postgres.sql(
        'CREATE TABLE orders AS SELECT 1; CREATE ROLE shop ROLE legacy; GRANT SELECT ON orders TO shop',
      );
      await server.root.sys.mounts.enable('database', { type: 'database' });
      const db = database(server.root);
      await db.writeConnection('pg', { ...postgres.connection, allowed_roles: ['*'] });
      const roles = { app: createUserSql, other: createUserSql.replace(/ VALID UNTIL.*/, '') };
      for (const [name, create] of Object.entries(roles)) {
        const creation_statements = [`${create} IN ROLE shop`, 'ALTER ROLE "{{name}}" SET ROLE shop'];
        await db.writeRole(name, { db_name: 'pg', creation_statements, default_ttl: ttlSeconds });
      }
      await server.root.sys.policies.write('app', 'path "database/creds/*" { capabilities = ["read"] }');
      const { method } = await server.role('app', { token_ttl: ttlSeconds });

      await using session = await openSession(server.client(), method);
      const events: LeaseEvent[] = [];
      const user = await new LeaseSet(session, { onEvent: event => events.push(event) }).issue(
        database(session).leased('app'),
      );
      const where = { host: '127.0.0.1', port: Number(postgres.address.split(':')[1]), database: 'postgres' };
      // The limits are short, so that they would close every connection during the outage.
      const config = {
        ...where,
        max: 4,
        maxLifetimeSeconds: 3,
        idleTimeoutMillis: 1000,
        application_name: 'shop',
      };
      const fixed = new pg.Pool({ ...config, user: 'legacy', password: postgres.connection.password });
      const ours = pgPool(pg.Pool, user, config);
      const quiet = pgPool(pg.Pool, user, config);

      // The recipe of examples/recipes/database/other-pool.js.
      const other = await new LeaseSet(session, { revokeAfterMs: 120_000 }).issue(
        database(session).leased('other'),
      );
      const credentials = () => other.ready({ timeoutMs: 2000 }).catch(() => other.data);
      const polling = setInterval(credentials, 1000).unref();
      const recipe = knex({
        client: 'pg',
        pool: { min: 0, max: 2, maxConnectionLifetimeMillis: 60_000 },
        async connection() {
          const login = await credentials();
          const { usable } = other;
          const expirationChecker = () => other.data !== login || other.usable !== usable;
          return { ...where, user: login.username, password: login.password, expirationChecker };
        },
      });

      const loads = {
        fixed: startLoad(() => fixed.query(text), 3),
        fixedTransactions: startLoad(() => inTransaction(fixed), 3),
        pgPool: startLoad(() => ours.query(text), 3),
        pgPoolTransactions: startLoad(() => inTransaction(ours), 3),
        recipe: startLoad(() => recipe.raw(text), 2),
      };
      const quietLoad = startLoad(() => quiet.query(text), 1);
      const dynamic = [loads.pgPool, loads.pgPoolTransactions, loads.recipe];
      try {
        await vi.waitUntil(() => [...dynamic, quietLoad].every(({ seen }) => seen.succeeded > 10), patiently);
        await server.root.sys.seal();
        const sealedMs = performance.now();
        const old = { ...user.data };
        const oldNames = [old.username, other.data.username];
        await vi.waitUntil(() => !user.usable, patiently);
        await quietLoad.stop();
        await vi.waitUntil(async () => !(await postgres.canLogIn(old)), patiently);
        expect(session.health().ready).toBe(false);
        expect(events.findLast(({ type }) => type === 'expired' || type === 'lost')).toMatchObject({
          stale: true,
        });

        // No connection can be replaced now: neither a failed query nor idleness may close one, and a burst has to queue.
        await expect(quiet.query('SELECT 1 / 0')).rejects.toMatchObject({ code: '22012' });
        await pause(4000);
        await Promise.all(Array.from({ length: 12 }, () => quiet.query(text)));

        await unsealWith(server.cluster.first, server.keys);
        const unsealedMs = performance.now();
        await vi.waitUntil(() => dynamic.every(({ seen }) => !oldNames.includes(seen.user)), patiently);
        const freshMs = performance.now();
        expect([user.usable, events.findLast(({ type }) => type === 'issued')?.stale]).toEqual([
          true,
          undefined,
        ]);
        const leftOfOld = `SELECT (SELECT count(*) FROM pg_roles WHERE rolname = '${old.username}')
          + (SELECT count(*) FROM pg_stat_activity WHERE application_name = 'shop' AND usesysid NOT IN (SELECT oid FROM pg_roles))`;
        await vi.waitUntil(async () => (await postgres.sql(leftOfOld)) === '0', patiently);

        await Promise.all(Object.values(loads).map(load => load.stop()));
        const figures = Object.entries(loads).map(
          ([name, { seen }]) =>
            `${name}: ${seen.succeeded} succeeded, ${seen.failures.length} failed, slowest ${seen.slowestMs} ms`,
        );
        const times = `sealed for ${Math.round(unsealedMs - sealedMs)} ms, fresh ${Math.round(freshMs - unsealedMs)} ms later`;
        await annotate([times, ...figures].join('\n'));
        expect([...Object.values(loads), quietLoad].flatMap(({ seen }) => seen.failures)).toEqual([]);
      } finally {
        clearInterval(polling);
        await Promise.all([...Object.values(loads), quietLoad].map(load => load.stop()));
        await Promise.all([fixed.end(), ours.end(), quiet.end(), recipe.destroy()]);
      }
    });
  });
}
