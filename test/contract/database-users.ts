import type { Fake } from '../../src/testing/index.ts';
import { type Postgres, postgresConnection, startPostgres } from '../servers/start-postgres.ts';
import type { Subject } from './target.ts';

export type Users = Pick<Postgres, 'connection' | 'canLogIn' | 'stop'> & {
  rename(from: string, to: string): Promise<unknown>;
};

async function realUsers(): Promise<Users> {
  const postgres = await startPostgres();
  return { ...postgres, rename: (from, to) => postgres.sql(`ALTER ROLE ${from} RENAME TO ${to}`) };
}

/** The users of a new PostgreSQL, kept by the fake's callback. */
function usersOf(fake: Fake): Users {
  const connection = postgresConnection('127.0.0.1:0');
  const passwords = new Map(['vault', 'legacy'].map(name => [name, connection.password]));
  const stop = fake.onDatabaseUser(change => {
    if (change.type !== 'create' && !passwords.has(change.username)) throw new Error('role does not exist');
    if ('password' in change) passwords.set(change.username, change.password);
    if (change.type === 'revoke') passwords.delete(change.username);
  });
  return {
    connection,
    canLogIn: async ({ username, password }) => passwords.get(username) === password,
    rename: async (from, to) => passwords.set(to, passwords.get(from) ?? '').delete(from),
    stop: async () => stop(),
  };
}

/** Starts a PostgreSQL for a real server, or simulates its users for the fake. */
export async function startUsers({ fake }: Subject): Promise<Users> {
  return fake ? usersOf(fake) : await realUsers();
}
