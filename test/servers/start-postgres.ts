import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { freePort, returnPort } from './free-port.ts';
import { createDoomedFolder, removeDoomedFolder } from './reaper.ts';
import { run } from './run-command.ts';
import { waitUntil } from './wait-until.ts';

export interface Login {
  readonly username: string;
  readonly password: string;
}

export interface PostgresConnection extends Login {
  readonly plugin_name: string;
  readonly connection_url: string;
}

/** A PostgreSQL on 127.0.0.1 that requires a password from every user. */
export interface Postgres extends AsyncDisposable {
  /** `host:port`. */
  readonly address: string;
  /** For the database engine, as the superuser `vault`. */
  readonly connection: PostgresConnection;
  /** Runs SQL as another superuser, and returns the rows as lines. */
  sql(statement: string): Promise<string>;
  /** Whether the password is accepted. Throws for any other failure. */
  canLogIn(login: Login): Promise<boolean>;
  /** Restarts the server, with a fast shutdown or as after a crash. */
  restart(how: 'fast' | 'crash'): Promise<void>;
  stop(): Promise<void>;
}

export const createUserSql = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}'`;

const admin: Login = { username: 'postgres', password: 'password-of-the-tests' };

export function postgresConnection(address: string): PostgresConnection {
  return {
    plugin_name: 'postgresql-database-plugin',
    connection_url: `postgresql://{{username}}:{{password}}@${address}/postgres?sslmode=disable`,
    username: 'vault',
    password: 'first-password',
  };
}

/** The folder of PostgreSQL's programs, if it is installed. Debian keeps them off the PATH. */
export function findPostgres(): string | undefined {
  const debian = '/usr/lib/postgresql';
  const versions = existsSync(debian) ? readdirSync(debian).map(name => join(debian, name, 'bin')) : [];
  return [...versions, ...(process.env['PATH'] ?? '').split(delimiter)].find(folder =>
    ['initdb', 'postgres', 'psql'].every(program => existsSync(join(folder, program))),
  );
}

/** Starts an empty PostgreSQL with the users `vault` and `legacy`. It does not outlive this process. */
export async function startPostgres(): Promise<Postgres> {
  const programs = findPostgres();
  if (programs === undefined) throw new Error('PostgreSQL is not installed: apt-get install postgresql');
  const folder = createDoomedFolder();
  const user = unprivileged();
  if (user) chownSync(folder, user.uid, user.gid);
  const options = { ...user, cwd: folder, env: { LC_ALL: 'C' } };
  writeFileSync(join(folder, 'password'), admin.password);
  const setup = [
    '-D',
    'data',
    '-U',
    admin.username,
    '--pwfile=password',
    '--auth=scram-sha-256',
    '--no-sync',
  ];
  await promisify(execFile)(join(programs, 'initdb'), setup, options);
  const port = await freePort();
  // The reaper finds its processes by `-config=<folder>`.
  const flags = [
    '-D',
    'data',
    '-F',
    '-h',
    '127.0.0.1',
    '-p',
    `${port}`,
    '-k',
    '',
    `--tests.reaper-config=${folder}`,
  ];
  const start = (): ((signal: NodeJS.Signals) => Promise<unknown>) => {
    const child = spawn(join(programs, 'postgres'), flags, { ...options, stdio: 'ignore' });
    const ended = once(child, 'exit');
    return signal => {
      child.kill(signal);
      return ended;
    };
  };
  let end = start();
  const stop = async (): Promise<void> => {
    await end('SIGQUIT');
    returnPort(port);
    removeDoomedFolder(folder);
  };
  const sql = async (statement: string, { username, password } = admin): Promise<string> => {
    const args = ['-XAtw', '-h', '127.0.0.1', '-p', `${port}`, '-U', username, '-c', statement, 'postgres'];
    const { code, output } = await run(join(programs, 'psql'), args, { env: { PGPASSWORD: password } });
    if (code !== 0) throw new Error(output);
    return output;
  };
  const address = `127.0.0.1:${port}`;
  const connection = postgresConnection(address);
  const login = `LOGIN PASSWORD '${connection.password}'`;
  try {
    await waitUntil('PostgreSQL responds', () =>
      sql(`CREATE ROLE vault SUPERUSER ${login}; CREATE ROLE legacy ${login}`),
    );
  } catch (error) {
    await stop();
    throw error;
  }
  const canLogIn = async (who: Login): Promise<boolean> => {
    try {
      return (await sql('SELECT current_user', who)) === who.username;
    } catch (error) {
      if (String(error).includes('password authentication failed')) return false;
      throw error;
    }
  };
  const restart = async (how: 'fast' | 'crash'): Promise<void> => {
    await end(how === 'fast' ? 'SIGINT' : 'SIGQUIT');
    end = start();
    await waitUntil('PostgreSQL has restarted', () => sql('SELECT 1'));
  };
  return { address, connection, sql, canLogIn, restart, stop, [Symbol.asyncDispose]: stop };
}

/** PostgreSQL does not run as root, which is the user of most containers. */
export function unprivileged(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return { uid: id('-u'), gid: id('-g') };
}
