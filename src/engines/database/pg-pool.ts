import { type Clock, systemClock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { type Callback, clientWithLogin, type PgClient, type PgClientClass } from './pg-client.ts';
import { type CheckoutPool, PoolCheckout } from './pool-checkout.ts';
import { PoolLogins } from './pool-logins.ts';
import { type PoolInput, poolSource } from './pool-source.ts';

/** The part of `pg.Pool` that is used here. */
interface PgPool extends CheckoutPool {
  Client: PgClientClass;
  options: CheckoutPool['options'] & {
    readonly min?: number;
    readonly max?: number;
    maxLifetimeSeconds?: number;
  };
  on?(event: 'connect', listener: (client: PgClient) => void): void;
  listenerCount(event: 'error'): number;
  emit(event: 'error', error: unknown, client: PgClient): void;
  connect(callback?: Callback): Promise<PgClient> | undefined;
  query(...args: unknown[]): unknown;
}

/** The default connection lifetime, which releases a replaced user even if its connections stay idle. */
const defaultLifetimeSeconds = 300;

/**
 * Returns a `pg` pool that keeps working while its credentials are rotated. Pass it to an ORM as you would
 * any other pool.
 *
 * Old connections finish their query or transaction before their user is revoked. During a Vault outage, the
 * pool uses the last credentials for as long as the database accepts them.
 *
 * Call `pool.end()` before you close the session, which revokes the user.
 *
 * See `docs/database.md`.
 *
 * @param Pool - `pg.Pool`, of pg 8.17 or later. This package imports no driver.
 * @param credentials - What `LeaseSet.issue` returns for a dynamic or static role, or a function that reads
 * the credentials for each new connection.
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
  credentials: PoolInput,
  config?: NoInfer<Config>,
): Pool {
  rejectExtra('pgPool', arguments[3]);
  return createPgPool(systemClock, Pool, credentials, config);
}

/** {@link pgPool} with a clock. */
export function createPgPool<Config extends object | undefined, Pool extends object>(
  clock: Clock,
  Pool: new (config: Config) => Pool,
  credentials: PoolInput,
  config?: NoInfer<Config>,
): Pool {
  const logins = new PoolLogins(poolSource(credentials), clock);
  const instance =
    typeof Pool === 'function' &&
    new Pool({ maxLifetimeSeconds: defaultLifetimeSeconds, ...config } as Config);
  if (instance && isTestDouble(instance)) return instance;
  if (!instance || !('Client' in instance))
    throw new InvalidInputError('Pool', 'must be the class Pool of "pg"');
  const pool = instance as unknown as PgPool;
  pool.options ??= {}; // A mock may have no options.
  pool.Client = clientWithLogin(pool.Client, pool.options, logins, (error, client) => {
    if (pool.listenerCount('error') > 0) pool.emit('error', error, client);
  });
  const connect = pool.connect.bind(pool) as () => Promise<PgClient>;
  const checkout = new PoolCheckout(pool, connect, logins, clock);
  routeThrough(checkout, pool);
  takeOverLimits(checkout, pool);
  return instance;
}

/**
 * A mock and pg-mem's pool have no client class, and so no login to manage. Neither have `pg.Client` and the pools for
 * MySQL, but those would connect without the credentials.
 */
function isTestDouble(pool: object): boolean {
  const has = (name: string): boolean => name in pool;
  return ['query', 'connect'].some(has) && !['Client', 'connectionParameters', 'getConnection'].some(has);
}

function routeThrough(checkout: PoolCheckout, pool: PgPool): void {
  let isInQuery = false;
  const query: PgPool['query'] = (...args) => {
    isInQuery = true;
    try {
      // The method is looked up for each call, because tracing libraries replace it.
      return (Object.getPrototypeOf(pool) as PgPool).query.apply(pool, args);
    } finally {
      isInQuery = false;
    }
  };
  // A mock may have a spy as its own `query` property, which must not be replaced.
  if (!Object.hasOwn(pool, 'query')) pool.query = query;
  pool.connect = callback => {
    const connected = checkout.checkOut(isInQuery);
    if (!callback) return connected;
    connected.then(
      client => callback(undefined, client, client.release),
      error => callback(error, undefined, () => {}),
    );
    return undefined;
  };
}

/** Applies `idleTimeoutMillis` and `maxLifetimeSeconds` only while closed connections can be replaced. */
function takeOverLimits(checkout: PoolCheckout, pool: PgPool): void {
  const { options } = pool;
  const { maxLifetimeSeconds } = options;
  let { min } = options;
  Object.defineProperty(options, 'min', {
    enumerable: true,
    get: () => (checkout.keepsConnections() ? options.max : min),
    set(value: number) {
      min = value;
    },
  });
  // `pg` cannot postpone the end of a connection's lifetime, so its own timer is turned off.
  options.maxLifetimeSeconds = 0;
  if (maxLifetimeSeconds)
    pool.on?.('connect', client => checkout.expireAfter(maxLifetimeSeconds * 1000, client));
  Object.defineProperty(pool, 'expiredCount', { get: () => checkout.expiredCount });
}
