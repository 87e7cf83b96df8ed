import mariadb from 'mariadb';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { expect, it, onTestFinished, vi } from 'vitest';
import { database, pgPool } from '../../../../src/engines/index.ts';
import { LeaseSet } from '../../../../src/secrets/index.ts';
import { type SessionServer, startSessionServer } from '../../../e2e/live/session-setup.ts';
import type { FlavorId } from '../../../servers/flavors.ts';
import { freePort } from '../../../servers/free-port.ts';
import { type MariaDb, startMariaDb } from '../../../servers/start-mariadb.ts';
import { startPgBouncer } from '../../../servers/start-pgbouncer.ts';
import { type Postgres, startPostgres } from '../../../servers/start-postgres.ts';
import { describeOnServer } from '../../../servers/vitest/index.ts';
import { programsFor } from './libraries.ts';
import { block, createProject, grantOf, moreQueries, type Program, recipeFile, until } from './programs.ts';

const patience = { timeout: 60_000, interval: 250 };
const postgresUsers = `SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'`;
const mariaDbUsers = `SELECT user FROM mysql.user WHERE user LIKE 'v-%'`;
const setRole = 'ALTER ROLE "{{name}}" SET ROLE shop_users';
const createMariaDbUser = `CREATE USER '{{name}}' IDENTIFIED BY '{{password}}'`;
// Open connections lose a privilege on a table when their user is dropped, unlike one on a database.
const grantOrders = `GRANT SELECT ON shop.orders TO '{{name}}'`;
const sleeping = (marker: string): string =>
  `SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND query LIKE '%${marker}%'`;
const lines = (text: string): string[] => text.split('\n').filter(Boolean);

/** Returns the environment of a service. */
async function setUp(
  server: SessionServer,
  postgres: Postgres,
  ttl: number,
): Promise<Record<string, string>> {
  const { root } = server;
  await postgres.sql(`
    CREATE TABLE orders AS SELECT 1 AS id;
    CREATE VIEW slow_orders AS SELECT pg_sleep(600)::text;
    CREATE ROLE shop_users;
    GRANT SELECT ON orders, slow_orders TO shop_users;
    ${grantOf('kysely.js')}`);
  await root.sys.mounts.enable('database', { type: 'database' });
  await database(root).writeConnection('shop', { ...postgres.connection, allowed_roles: ['app'] });
  await database(root).writeRole('app', {
    db_name: 'shop',
    // Without an expiry in the database, the user works throughout the outage.
    creation_statements: [`CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' IN ROLE shop_users`, setRole],
    renew_statements: ['SELECT 1'],
    // A revocation that comes too early must not go unnoticed.
    revocation_statements: [
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{{name}}'`,
      'DROP ROLE IF EXISTS "{{name}}"',
    ],
    default_ttl: ttl,
  });
  await root.sys.policies.write(
    'app',
    'path "+/creds/app" { capabilities = ["read"] }\npath "sys/leases/revoke" { capabilities = ["update"] }',
  );
  const { roleId, secretId } = await server.role('app', { token_ttl: ttl });
  return { VAULT_ADDR: server.cluster.first.address, ROLE_ID: roleId, SECRET_ID: secretId };
}

async function setUpMariaDb({ root }: SessionServer, mariaDb: MariaDb, ttl: number): Promise<void> {
  await mariaDb.sql('CREATE DATABASE shop; CREATE TABLE shop.orders AS SELECT 1 AS id');
  await root.sys.mounts.enable('mysql', { type: 'database' });
  await database(root, 'mysql').writeConnection('shop', { ...mariaDb.connection, allowed_roles: ['app'] });
  await database(root, 'mysql').writeRole('app', {
    db_name: 'shop',
    creation_statements: [createMariaDbUser, grantOrders],
    default_ttl: ttl,
  });
}

async function rotate(program: Program): Promise<void> {
  const before = await until(program, 'a query succeeds', ({ queries }) => queries > 0);
  await program.send('rotate');
  await until(program, 'a new user is in use', ({ users }) => users.length > before.users.length);
}

async function expectNoFailure(program: Program): Promise<void> {
  expect((await moreQueries(program)).failures, program.name).toEqual([]);
}

/** Starts the servers, and a service under load for each library. They are stopped after the test. */
async function startServices(flavor: FlavorId, ttl: number, runs = (_name: string) => true) {
  const postgres = disposeAfterTest(await startPostgres());
  await postgres.sql('ALTER SYSTEM SET max_connections = 300');
  await postgres.restart('fast');
  const pgBouncer = disposeAfterTest(await startPgBouncer(postgres, recipeFile('pgbouncer.ini')));
  await postgres.sql(grantOf('pgbouncer.ini'));
  const mariaDb = disposeAfterTest(await startMariaDb());
  const server = disposeAfterTest(await startSessionServer({ flavor, nodes: 1 }));
  const project = createProject();
  onTestFinished(() => project[Symbol.dispose]());
  const env = await setUp(server, postgres, ttl);
  await setUpMariaDb(server, mariaDb, ttl);
  await project.generatePrismaClient();
  const programs = await Promise.all(
    Object.entries(programsFor(postgres, mariaDb, pgBouncer))
      .filter(([name]) => runs(name))
      .map(([name, code]) => project.start(name, code, env)),
  );
  return {
    postgres,
    mariaDb,
    server,
    programs,
    each: <T>(step: (program: Program) => Promise<T>) => Promise.all(programs.map(step)),
    existingUsers: async () =>
      (await Promise.all([postgres.sql(postgresUsers), mariaDb.sql(mariaDbUsers)])).flatMap(lines),
  };
}

function disposeAfterTest<T extends AsyncDisposable>(resource: T): T {
  onTestFinished(async () => await resource[Symbol.asyncDispose]());
  return resource;
}

it('onQueryError replaces a missing MariaDB user whatever the error code, and ignores a syntax error', async () => {
  await using mariaDb = await startMariaDb();
  // For an unknown user, MariaDB imitates an account that it picks by the name. This one is like a default root.
  await mariaDb.sql(
    `CREATE USER admin@localhost IDENTIFIED VIA mysql_native_password USING 'invalid' OR unix_socket`,
  );
  const { username, password } = mariaDb.connection;
  const outcomes = new Set<string>();
  for (const user of [username, ...Array.from({ length: 100 }, (_, index) => `v-app-${index}`)]) {
    const reissue = vi.fn();
    const onQueryError = new Function('user', `return ${block('onQueryError')}`)({ reissue });
    const pool = mysql.createPool({ host: '127.0.0.1', port: mariaDb.port, user, password });
    const error = await pool.query('not SQL').catch(error => error);
    await pool.end();
    onQueryError(error);
    outcomes.add(`${error.code}: ${reissue.mock.calls.length}`);
  }
  expect([...outcomes].sort()).toEqual([
    'ER_ACCESS_DENIED_ERROR: 1',
    'ER_ACCESS_DENIED_NO_PASSWORD_ERROR: 1',
    'ER_PARSE_ERROR: 0',
  ]);
});

it("onQueryError replaces a user that the mariadb connector's pool cannot use, and ignores its other errors", async () => {
  await using mariaDb = await startMariaDb();
  const { password } = mariaDb.connection;
  await mariaDb.sql(`CREATE USER app IDENTIFIED BY '${password}', warm IDENTIFIED BY '${password}'`);
  const outcomeOf = async (user: string, sql: string, port = mariaDb.port) => {
    const reissue = vi.fn();
    const onQueryError = new Function('user', `return ${block('onQueryError')}`)({ reissue, leaseId: 'a' });
    const pool = mariadb.createPool({
      host: '127.0.0.1',
      port,
      user,
      password,
      acquireTimeout: 3000,
      connectionLimit: 1,
      minDelayValidation: 0,
    });
    // This pool has worked, and then loses its user and its connections.
    if (user === 'warm') await pool.query(sql).then(() => mariaDb.sql('DROP USER warm; KILL USER warm'));
    const error = await pool.query(sql).catch(error => error);
    await pool.end();
    return [error.code, onQueryError(error), reissue.mock.calls.length];
  };
  expect([
    await outcomeOf('warm', 'SELECT 1'),
    await outcomeOf('v-dropped', 'SELECT 1'),
    await outcomeOf('app', 'SELECT * FROM mysql.db'),
    await outcomeOf('app', 'not SQL'),
    await outcomeOf('app', 'SELECT 1', await freePort()),
  ]).toEqual([
    ['ER_GET_CONNECTION_TIMEOUT', true, 1],
    ['ER_GET_CONNECTION_TIMEOUT', true, 1],
    ['ER_TABLEACCESS_DENIED_ERROR', false, 1],
    ['ER_PARSE_ERROR', false, 0],
    ['ER_GET_CONNECTION_TIMEOUT', false, 0],
  ]);
});

describeOnServer('openbao-2.7.2', 'the recipes for database libraries', ({ id: flavor }) => {
  it('run without a failed query through credential rotations, even if a new database user cannot log in yet', {
    timeout: 400_000,
  }, async () => {
    // The manual says that Knex's own pool does not retry a rejected login.
    const { postgres, mariaDb, server, programs, each, existingUsers } = await startServices(
      flavor,
      3600,
      name => name !== 'knexOwnPool',
    );
    const kysely = programs.find(({ name }) => name === 'kysely') as Program;
    const slowQueries = () => postgres.sql(sleeping('slow_orders'));
    await kysely.send('startSlowQuery');
    await expect.poll(slowQueries, patience).toMatch(/^v-/);

    for (let rotation = 0; rotation < 3; rotation++) await each(rotate);

    // A later user cancels the query of the first.
    expect(await slowQueries()).toBe((await kysely.send('report')).users[0]);
    await kysely.send('cancel');
    await expect.poll(slowQueries, patience).toBe('');
    await expect.poll(existingUsers, patience).toHaveLength(programs.length);

    await database(server.root).writeRole('app', {
      db_name: 'shop',
      creation_statements: [
        `CREATE ROLE "{{name}}" NOLOGIN PASSWORD '{{password}}' IN ROLE shop_users`,
        setRole,
      ],
    });
    await database(server.root, 'mysql').writeRole('app', {
      db_name: 'shop',
      creation_statements: [`${createMariaDbUser} ACCOUNT LOCK`, grantOrders],
    });
    await each(program => program.send('rotate'));
    await expect.poll(existingUsers, patience).toHaveLength(2 * programs.length);
    await each(async program => expect((await moreQueries(program)).users, program.name).toHaveLength(4));
    for (const name of lines(await postgres.sql(`${postgresUsers} AND NOT rolcanlogin`)))
      await postgres.sql(`ALTER ROLE "${name}" LOGIN`);
    for (const name of lines(await mariaDb.sql(mariaDbUsers)))
      await mariaDb.sql(`ALTER USER IF EXISTS '${name}' ACCOUNT UNLOCK`);

    const reports = await each(program =>
      until(program, 'the fifth user is in use', ({ users }) => users.length === 5),
    );
    const newest = reports.map(({ users }) => users.at(-1)).sort();
    await expect.poll(async () => (await existingUsers()).sort(), patience).toEqual(newest);
    await each(expectNoFailure);
    await each(program => program.send('close'));
    await expect.poll(existingUsers, patience).toEqual([]);
  });

  it("close the connections of a replaced user in Knex's own pool", { timeout: 200_000 }, async () => {
    const { each, existingUsers } = await startServices(flavor, 3600, name => name === 'knexOwnPool');
    await each(moreQueries);
    for (let rotation = 0; rotation < 2; rotation++) await each(rotate);
    // The earlier users are dropped long before the lifetime of a connection ends, as after an outage.
    await expect.poll(existingUsers, patience).toHaveLength(1);
    await each(expectNoFailure);
  });

  it('run without a failed query while Vault is sealed past the lease TTL, and get new users after the unseal', {
    timeout: 400_000,
  }, async () => {
    const { server, each, existingUsers } = await startServices(flavor, 15);
    await each(moreQueries);
    await server.root.sys.seal();
    await each(async program => {
      await until(program, 'the lease has expired', ({ usable }) => !usable);
      await expectNoFailure(program);
    });

    // The server now drops the expired users, so queries may fail until the new ones arrive.
    const expired = await existingUsers();
    for (const key of server.keys) await server.root.sys.unseal({ key });
    await each(program =>
      until(program, 'a new user is in use', ({ users }) => users.some(name => !expired.includes(name))),
    );
    await expect
      .poll(async () => (await existingUsers()).filter(name => expired.includes(name)), patience)
      .toEqual([]);
    await each(async program => {
      await moreQueries(program);
      await program.send('forgetFailures');
      await expectNoFailure(program);
    });
  });

  it('recover from database restarts during transactions, and get new users when the database rejects the old ones', {
    timeout: 600_000,
  }, async ({ annotate }) => {
    const { postgres, mariaDb, server, each, existingUsers } = await startServices(flavor, 3600);
    async function expectRecovery(program: Program): Promise<void> {
      await until(program, 'a transaction has failed', ({ failures }) => failures.length > 0);
      await moreQueries(program);
      await program.send('forgetFailures');
      await expectNoFailure(program);
    }
    await each(moreQueries);
    const first = await existingUsers();
    for (const how of ['fast', 'crash'] as const) {
      await Promise.all([postgres.restart(how), mariaDb.restart()]);
      await each(expectRecovery);
    }
    expect(await existingUsers()).toEqual(first);

    const dropMariaDbUsers = async (): Promise<void> => {
      for (const name of lines(await mariaDb.sql(mariaDbUsers))) await mariaDb.sql(`DROP USER '${name}'`);
    };
    const forEachUser = async (statement: (name: string) => string): Promise<unknown> =>
      await postgres.sql(
        lines(await postgres.sql(postgresUsers))
          .map(statement)
          .join(';'),
      );
    // PgBouncer keeps the connections of its clients through all of these.
    const losses = {
      restore: () => forEachUser(name => `DROP ROLE "${name}"`).then(() => postgres.restart('fast')),
      expiry: () =>
        forEachUser(name => `ALTER ROLE "${name}" VALID UNTIL '2000-01-01'`).then(() =>
          postgres.restart('fast'),
        ),
      revocation: () => server.root.write('sys/leases/revoke-prefix/database/creds/app'),
    };
    for (const [loss, lose] of Object.entries(losses)) {
      const old = await existingUsers();
      // Without a restart, MariaDB keeps the connections of a dropped user open, but denies their queries.
      await Promise.all([lose(), dropMariaDbUsers().then(() => loss === 'restore' && mariaDb.restart())]);
      const lostMs = performance.now();
      const times = await each(async program => {
        await until(
          program,
          `a new user after the ${loss}`,
          ({ users }) => !old.includes(users.at(-1) ?? ''),
        );
        return `${program.name} ${Math.round((performance.now() - lostMs) / 1000)} s`;
      });
      await annotate(`${loss}: ${times.join(', ')}`);
      await each(async program => {
        await moreQueries(program);
        await program.send('forgetFailures');
        await expectNoFailure(program);
      });
      await expect.poll(existingUsers, { ...patience, timeout: 90_000 }).toHaveLength(first.length);
    }
  });

  it("behind PgBouncer, a revoked user's query fails at query_wait_timeout, and pgPool then gets a new user", {
    timeout: 200_000,
  }, async () => {
    await using postgres = await startPostgres();
    await using server = await startSessionServer({ flavor, nodes: 1 });
    await using pgBouncer = await startPgBouncer(postgres, recipeFile('pgbouncer.ini'));
    await postgres.sql(grantOf('pgbouncer.ini'));
    await setUp(server, postgres, 3600);
    await using leases = new LeaseSet(server.root);
    const user = await leases.issue(database(server.root).leased('app'));
    const where = { host: '127.0.0.1', port: pgBouncer.port, database: 'postgres' };
    const pool = pgPool(pg.Pool, user, { ...where, idleTimeoutMillis: 0 });
    pool.on('error', () => {});
    const nameOfUser = async (): Promise<string> =>
      (await pool.query('SELECT session_user')).rows[0].session_user;
    const old = await nameOfUser();
    await server.root.write('sys/leases/revoke', { lease_id: user.leaseId, sync: true });
    await expect(nameOfUser()).rejects.toThrow('query_wait_timeout');
    expect(await nameOfUser()).not.toBe(old);
    await pool.end();
  });
});
