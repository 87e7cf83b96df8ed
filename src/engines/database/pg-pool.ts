import { InvalidInputError } from '../../core/errors.ts';
import { type PoolCredentials, type PoolLogin, poolLogins } from './pool-logins.ts';

type Release = (destroy?: unknown) => void;
type Callback = (error: unknown, client?: PgClient, release?: Release) => void;

/** What is used of `pg.Client`. */
interface PgClient {
  readonly connectionParameters: object;
  /** `pg.native` has none. */
  readonly connection?: { on(event: 'errorMessage', listener: (error: { code: string }) => void): void };
  release: Release;
  connect(callback: Callback): void;
  once(event: 'end', listener: () => void): void;
}

/** What is used of `pg.Pool`. */
interface PgPool {
  Client: new (config: object) => PgClient;
  readonly options: { maxLifetimeSeconds?: number; readonly connectionTimeoutMillis?: number };
  connect(callback?: Callback): Promise<PgClient> | undefined;
}

const logins = new WeakMap<PgClient, PoolLogin>();

/** A new connection always gets its first query, or a lease that is not `usable` would cause connections without end. */
const used = new WeakSet<PgClient>();

/** Lets go of a replaced user also if its connections stay idle. */
const defaultLifetimeSeconds = 300;

/** A password can be rotated between reading and using it. */
const loginAttempts = 3;

/** A dropped user's connections stay open. Their queries find no privilege, no table, no function or no role. */
const droppedUserCodes = ['42501', '42P01', '42883', '42704'];

/**
 * Returns a pool of `pg` that lasts as long as the process, while its database user or password changes. Pass it to an
 * ORM as you would any other pool.
 *
 * Each new connection gets credentials that work. A connection of a replaced user finishes its query or transaction and is
 * then closed. That user is revoked when its last connection has ended. Call `pool.end()` before you close the session.
 *
 * @param Pool - `pg.Pool`. This package imports no driver.
 * @param credentials - A lease, or for a static role `call => database(session).staticCredentials('reports', call)`.
 * @param config - For `new Pool`, without user and password. `maxLifetimeSeconds` is 300 by default.
 * @example
 * ```ts
 * declare const pg: { Pool: new (config: object) => { query(sql: string): Promise<unknown> } };
 *
 * const user = await new LeaseSet(session).issue(database(session).leased('app'));
 * const pool = pgPool(pg.Pool, user, { host: 'db.example.com', database: 'shop' });
 * await pool.query('SELECT 1');
 * ```
 */
export function pgPool<Config extends object | undefined, Pool extends object>(
  Pool: new (config: Config) => Pool,
  credentials: PoolCredentials,
  config?: NoInfer<Config>,
): Pool {
  const nextLogin = poolLogins(credentials);
  const made =
    typeof Pool === 'function' &&
    new Pool({ maxLifetimeSeconds: defaultLifetimeSeconds, ...config } as Config);
  if (!made || !('Client' in made)) throw new InvalidInputError('Pool', 'must be the class Pool of "pg"');
  const pool = made as unknown as PgPool;
  pool.Client = withLogin(pool, nextLogin);
  const connect = pool.connect.bind(pool) as () => Promise<PgClient>;
  pool.connect = callback => {
    const connected = checkOut(connect);
    if (callback === undefined) return connected;
    connected.then(
      client => callback(undefined, client, client.release),
      error => callback(error, undefined, () => {}),
    );
    return undefined;
  };
  return made;
}

/** `pg` can wait for a password, but not for the name of the user. This client waits for both. */
function withLogin({ Client, options }: PgPool, nextLogin: ReturnType<typeof poolLogins>): PgPool['Client'] {
  return class extends Client {
    override connect(callback: Callback): void {
      this.#logIn().then(() => callback(undefined, this), callback);
    }

    async #logIn(): Promise<void> {
      const { connectionTimeoutMillis: limitMs } = options;
      const login = await nextLogin(limitMs ? AbortSignal.timeout(limitMs) : undefined);
      try {
        const { username: user, password } = login.data ?? {};
        // `pg` would fall back on PGUSER and ~/.pgpass.
        if (!user) throw new InvalidInputError('credentials', 'must have a username and a password');
        this.#set({ user, password });
        logins.set(this, login);
        this.once('end', login.release);
        this.connection?.on('errorMessage', ({ code }) => {
          if (droppedUserCodes.includes(code)) login.suspect?.();
        });
        await new Promise<void>((resolve, reject) =>
          super.connect(error => (error ? reject(error) : resolve())),
        );
      } catch (error) {
        if (isRejectedLogin(error)) login.rejected();
        login.release();
        throw error;
      } finally {
        this.#set({ password: null }); // `pg` attaches the client to errors
      }
    }

    #set(fields: object): void {
      for (const target of [this, this.connectionParameters]) Object.assign(target, fields);
    }
  };
}

/** Returns a connection whose user is current. After a freeze, idle ones may belong to a user that is gone. */
async function checkOut(connect: () => Promise<PgClient>): Promise<PgClient> {
  for (let rejections = 0; ; ) {
    try {
      const client = await connect();
      const { release } = client;
      const isOutdated = (): boolean => logins.get(client)?.isCurrent() === false;
      client.release = destroy => release(destroy || isOutdated() || undefined);
      if (!used.has(client) || !isOutdated()) {
        used.add(client);
        return client;
      }
      client.release();
    } catch (error) {
      if (!isRejectedLogin(error) || ++rejections === loginAttempts) throw error;
    }
  }
}

/** PostgreSQL's class 28: invalid authorization. */
function isRejectedLogin(error: unknown): boolean {
  const { code } = Object(error) as { readonly code?: unknown };
  return code === '28P01' || code === '28000';
}
