import { type Database, type DatabaseConnectionInput, database } from '../../../src/engines/index.ts';
import { createUserSql, type PostgresConnection } from '../../servers/start-postgres.ts';
import { ignoreQueueRace } from '../../support/ignore-queue-race.ts';
import { startUsers, type Users } from '../database-users.ts';
import type { ReadySubject } from '../shared.ts';
import { type RoundTrip, roundTrip } from './round-trip.ts';

let users: Users | undefined;

/** Stops the database that the rows share. */
export async function stopDatabase(): Promise<void> {
  await users?.stop();
  users = undefined;
}

type Login = (connection: PostgresConnection) => DatabaseConnectionInput;

/** Mounts an engine with one connection, which has the name of the mount. */
async function connect(
  subject: ReadySubject,
  name: string,
  login: Login = all => ({ ...all }),
): Promise<Database> {
  users ??= await startUsers(subject);
  await subject.root.sys.mounts.enable(name, { type: 'database' });
  const db = database(subject.root, name);
  await db.writeConnection(name, {
    ...login(users.connection),
    allowed_roles: ['*'],
    root_rotation_statements: ['SELECT 1'],
    max_open_connections: 3,
  });
  return db;
}

const connection = {
  method: 'Database.writeConnection',
  needsPostgres: true,
  read: (db: Database, name: string) => db.readConnection(name),
  // A real server logs in to PostgreSQL with the stored settings.
  verify: (db: Database, name: string) => db.writeConnection(name, { verify_connection: true }),
};

const logins: readonly (readonly [string, RegExp, Login])[] = [
  ['a connection', /^password: /, all => ({ ...all })],
  [
    'a connection with a password in its URL',
    /^connection_url: /,
    ({ plugin_name, connection_url, username, password }) => ({
      plugin_name,
      connection_url: connection_url.replace('{{username}}:{{password}}', `${username}:${password}`),
    }),
  ],
  [
    'a connection with keywords instead of a URL',
    /^connection_url: /,
    all => {
      const { hostname, port } = new URL(all.connection_url);
      const connection_url = `host=${hostname} port=${port} dbname=postgres user={{username}} password={{password}}`;
      return { ...all, connection_url };
    },
  ],
];

/** The round trips of the database engine. */
export const databaseRows: readonly RoundTrip[] = [
  ...logins.map(([what, fails, login]) =>
    roundTrip({
      ...connection,
      what,
      create: (subject, name) => connect(subject, name, login),
      write: (db, name, read) =>
        db.writeConnection(name, { ...read, root_credentials_rotate_statements: ['SELECT 2'] }),
      changed: { root_credentials_rotate_statements: ['SELECT 2'] },
      copy: { fails },
    }),
  ),
  roundTrip({
    ...connection,
    what: 'a connection, with its password,',
    create: connect,
    write: (db, name, read) =>
      db.writeConnection(name, {
        ...read,
        allowed_roles: ['app'],
        password: users?.connection.password ?? '',
      }),
    changed: { allowed_roles: ['app'] },
    copy: { except: [] },
  }),
  roundTrip({
    method: 'Database.writeRole',
    what: 'a role',
    needsPostgres: true,
    async create(subject, name) {
      const db = await connect(subject, name);
      await db.writeRole(name, {
        db_name: name,
        creation_statements: [createUserSql, 'SELECT 1, 2'],
        max_ttl: '2h',
      });
      return db;
    },
    read: (db, name) => db.readRole(name),
    write: (db, name, read) => db.writeRole(name, { ...read, default_ttl: '1m' }),
    changed: { default_ttl: 60 },
    copy: { except: [] },
  }),
  roundTrip({
    method: 'Database.writeStaticRole',
    what: 'a static role',
    needsPostgres: true,
    async create(subject, name) {
      const db = await connect(subject, name);
      await db
        .writeStaticRole(name, { db_name: name, username: 'legacy', rotation_period: '1h' })
        .catch(ignoreQueueRace);
      await db.writeRole('app', { db_name: name, creation_statements: [createUserSql] });
      const { username } = (await db.credentials('app')).data;
      // A copy needs a user of its own, because it replaces the password.
      return { db, userOf: (role: string) => (role === name ? 'legacy' : username) };
    },
    read: ({ db }, name) => db.readStaticRole(name),
    write: ({ db, userOf }, name, read) =>
      db.writeStaticRole(name, { ...read, username: userOf(name), rotation_period: '2h' }),
    changed: { rotation_period: 7200 },
    copy: { except: ['username', 'last_vault_rotation'] },
  }),
];
