import type { MariaDb } from '../../../servers/start-mariadb.ts';
import type { PgBouncer } from '../../../servers/start-pgbouncer.ts';
import type { Postgres } from '../../../servers/start-postgres.ts';
import { block, recipe } from './programs.ts';

const at = (port: number): Record<string, string> => ({
  "'db.internal'": `'127.0.0.1', port: ${port}`,
});
export const portOf = ({ address }: Postgres): number => Number(address.split(':')[1]);

/** For each library, its recipe and a transaction that uses what the recipe declares. */
export function programsFor(
  postgres: Postgres,
  mariaDb: MariaDb,
  pgBouncer: PgBouncer,
): Record<string, string[]> {
  const onPostgres = { ...at(portOf(postgres)), "'shop'": "'postgres'" };
  const pool = (edits: Record<string, string>): string => block('of broken connections', edits);
  const select = 'SELECT session_user::text AS name, pg_sleep(0.3)::text FROM orders';
  const throughKnex = (end: string): string => `serve({ user, end: () => ${end},
      transaction: () => db.transaction(async tx => (await tx.raw('${select}')).rows[0].name) });`;
  return {
    prisma: [
      recipe('prisma.js', onPostgres),
      `serve({ user, end: () => prisma.$disconnect(), transaction: () => prisma.$transaction(async tx => {
        await tx.orders.findFirstOrThrow();
        return (await tx.$queryRaw\`${select}\`)[0].name;
      }, { maxWait: 60_000, timeout: 60_000 }) });`,
    ],
    typeorm: [
      recipe('typeorm.js', onPostgres),
      `serve({ user, end: () => dataSource.destroy(),
        transaction: () => dataSource.transaction(async tx => (await tx.query('${select}'))[0].name) });`,
    ],
    kysely: [
      recipe('kysely.js', { ...onPostgres, "'orders'": "'slow_orders'" }),
      `import { sql } from 'kysely';
      const slow = new AbortController();
      serve({ user, end: () => db.destroy(),
        transaction: () => db.transaction().execute(async tx => (await sql\`${select}\`.execute(tx)).rows[0].name),
        commands: { startSlowQuery: () => void listOrders(slow.signal).catch(() => {}), cancel: () => slow.abort() } });`,
    ],
    drizzle: [
      pool(onPostgres),
      `import { sql } from 'drizzle-orm';
      import { drizzle } from 'drizzle-orm/node-postgres';
      const db = drizzle(pool);
      serve({ user, end: () => pool.end(),
        transaction: () => db.transaction(async tx => (await tx.execute(sql\`${select}\`)).rows[0].name) });`,
    ],
    knex: [
      pool(onPostgres),
      `import knex from 'knex';
      const db = knex({ client: 'pg', connectionPool: pool });`,
      throughKnex('pool.end()'),
    ],
    knexOwnPool: [
      recipe('other-pool.js', { ...onPostgres, '120_000': '5000' }),
      block('onQueryError'),
      throughKnex('db.destroy(), onQueryError'),
    ],
    pgbouncer: [
      pool({ ...onPostgres, ...at(pgBouncer.port) }),
      `serve({ user, end: () => pool.end(), async transaction() {
        const client = await pool.connect();
        try {
          return (await client.query('BEGIN; ${select}; COMMIT'))[1].rows[0].name;
        } finally {
          client.release();
        }
      } });`,
    ],
    sequelize: [
      recipe('sequelize.js', {
        ...onPostgres,
        '60_000': '5000',
        'const options = {': 'const options = { logging: false,',
      }),
      block('onQueryError'),
      `serve({ user, onQueryError, end: () => sequelize.close(), transaction: () =>
        sequelize.transaction(async transaction => (await sequelize.query('${select}', { transaction }))[0][0].name) });`,
    ],
    postgres: [
      recipe('postgres.js', onPostgres),
      block('onQueryError'),
      `serve({ user, onQueryError, end: () => sql.end(),
        transaction: () => sql.begin(async tx => (await tx\`${select}\`)[0].name) });`,
    ],
    mysql2: [
      recipe('mysql2.js', { ...at(mariaDb.port), '60_000': '3000' }),
      block('onQueryError'),
      `serve({ user, onQueryError, end: () => pool.end(), async transaction() {
        const connection = await pool.getConnection();
        try {
          await connection.beginTransaction();
          const [[{ name }]] = await connection.query('SELECT current_user() AS name, sleep(0.3) FROM orders');
          await connection.commit();
          return name.split('@')[0];
        } finally {
          connection.release();
        }
      } });`,
    ],
  };
}
