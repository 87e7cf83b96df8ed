import { propertiesOf } from '../../core/properties-of.ts';
import type { PoolLogin, PoolLogins } from './pool-logins.ts';

type Release = (destroy?: unknown) => void;
export type Callback = (error: unknown, client?: PgClient, release?: Release) => void;

/** The part of `pg.Client` that is used here. */
export interface PgClient {
  readonly user?: string;
  readonly connectionParameters: object;
  /** This is absent in `pg.native`. */
  readonly connection?: { on(event: 'errorMessage', listener: (error: { code: string }) => void): void };
  release: Release;
  connect(callback?: Callback): Promise<PgClient> | undefined;
  query(text: string): Promise<unknown>;
  end(callback?: () => void): Promise<void> | undefined;
  on(event: 'error' | 'end', listener: (error?: unknown) => void): void;
  listenerCount(event: 'error'): number;
  off(event: 'error', listener: () => void): void;
  _errorAllQueries?(error: unknown): void;
}

export interface PgConfig {
  readonly connectionTimeoutMillis?: number | undefined;
  readonly stream?: unknown;
}

export type PgClientClass = new (config?: PgConfig) => PgClient;

/** The credentials of each client. A client that has an entry before it connects logs in with that entry. */
export const loginOf: WeakMap<PgClient, PoolLogin> = new WeakMap();

/** The clients that must pass a health check before their next use. */
export const needsCheck: WeakSet<PgClient> = new WeakSet();

/**
 * The errors that suggest a dropped user. Its connections stay open, but their queries fail for a missing
 * privilege, table, function or role.
 */
const droppedUserCodes = ['42501', '42P01', '42883', '42704'];

/**
 * Returns a client class that awaits both user name and password. `pg` itself can only await a password.
 *
 * @param onError - Receives the first connection error that nobody else listens to, and which would otherwise
 *   end the process.
 */
export function clientWithLogin(
  Client: PgClientClass,
  options: PgConfig,
  logins: PoolLogins,
  onError: (error: unknown, client: PgClient) => void,
): PgClientClass {
  return class extends Client {
    readonly #limitMs: number | undefined;
    readonly #hasOwnUser: boolean;
    #connected: Promise<PgClient> | undefined;
    #ended = false;
    #isBroken = false;

    constructor(config?: PgConfig) {
      super(config);
      this.#limitMs = config?.connectionTimeoutMillis;
      // `stream` is left out, because the constructor of `pg` calls it, and it may open a socket.
      this.#hasOwnUser =
        config !== options && this.user !== new Client({ ...options, stream: undefined }).user;
    }

    override connect(callback?: Callback): Promise<PgClient> | undefined {
      if (this.#hasOwnUser) return super.connect(callback);
      // A second call gets the error of `pg`.
      const connected = this.#connected?.then(() => this.#connect()) ?? this.#logIn();
      this.#connected ??= connected;
      if (!callback) return connected;
      connected.then(client => callback(null, client), callback);
      return undefined;
    }

    override end(callback?: () => void): Promise<void> | undefined {
      this.#ended = true;
      return super.end(callback);
    }

    async #logIn(): Promise<PgClient> {
      try {
        if (!loginOf.has(this)) await logins.source.read(this.#limitMs, logins.next.failures > 0);
        if (this.#ended) throw new Error('Connection terminated');
        await this.#logInAs(loginOf.get(this) ?? logins.next);
        return this;
      } catch (error) {
        // `pg` fails queued queries when the socket closes, but there may never have been one.
        this._errorAllQueries?.(error);
        throw error;
      }
    }

    async #logInAs(login: PoolLogin): Promise<void> {
      const release = logins.use(login);
      loginOf.set(this, login);
      this.on('end', release);
      this.on('error', error => {
        const isFirst = !this.#isBroken;
        this.#isBroken = true;
        if (isFirst && this.listenerCount('error') === 1) onError(error, this);
      });
      this.connection?.on('errorMessage', ({ code }) => {
        if (!droppedUserCodes.includes(code)) return;
        needsCheck.add(this);
        logins.suspect(login);
      });
      try {
        this.#set({ user: login.data?.username, password: login.data?.password });
        await this.#connect();
        logins.accepted(login);
      } catch (error) {
        if (isRejectedLogin(error)) logins.failed(login);
        release();
        // A database that was created again may have the user, but not its CONNECT privilege.
        if (isRejectedLogin(error) || propertiesOf(error).code === '42501') logins.rejected(login);
        throw error;
      } finally {
        this.#set({ password: null }); // `pg` attaches the client to errors, which would expose the password.
      }
    }

    #connect(): Promise<PgClient> {
      return new Promise((resolve, reject) =>
        super.connect(error => (error ? reject(error) : resolve(this))),
      );
    }

    #set(fields: object): void {
      for (const target of [this, this.connectionParameters]) Object.assign(target, fields);
    }
  };
}

/** PostgreSQL's class 28 is "invalid authorization". PgBouncer has one code for all its errors. */
export function isRejectedLogin(error: unknown): boolean {
  const { code, message } = propertiesOf(error);
  if (code === '08P01') return /authentication failed|no such user/.test(String(message));
  return code === '28P01' || code === '28000';
}
