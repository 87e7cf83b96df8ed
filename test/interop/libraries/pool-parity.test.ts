// Each case runs on a plain `pg.Pool` and on both kinds of `pgPool`. What it returns must be the same.
import { once } from 'node:events';
import type { Client, ClientConfig, Pool, PoolClient, PoolConfig } from 'pg';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { pgPool } from '../../../src/engines/database/index.ts';
import { type Postgres, startPostgres } from '../../servers/start-postgres.ts';
import { configFor, createUser, fakeLease, pg } from './pool-setup.ts';

let postgres: Postgres;
let lease: Awaited<ReturnType<typeof fakeLease>>;

beforeAll(async () => {
  postgres = await startPostgres();
  lease = await fakeLease(postgres, 1);
  await createUser(postgres, lease.user.data);
});
afterAll(async () => {
  await lease?.session.close();
  await postgres?.stop();
});

// biome-ignore lint/suspicious/noExplicitAny: each callback of `pg` has other arguments
type Arguments = any[];
type Callback = (...args: Arguments) => void;
const argumentsOf = (start: (callback: Callback) => unknown): Promise<Arguments> =>
  new Promise(resolve => start((...args) => resolve(args)));
const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no error',
    error => error.code ?? error.message,
  );
const counts = (pool: Pool): number[] => [pool.totalCount, pool.idleCount, pool.waitingCount];
const one = 'SELECT 1 AS n';
const rows = [{ n: 1 }];

function clientOf(pool: Pool, config: ClientConfig = pool.options): Client {
  return new (pool as unknown as { Client: typeof Client }).Client(config);
}

interface Case {
  readonly config?: PoolConfig;
  readonly run: (pool: Pool) => Promise<unknown>;
  readonly returns: unknown;
}

const cases: Record<string, Case> = {
  'instanceof Pool and Client': {
    run: async pool => [pool instanceof pg.Pool, clientOf(pool) instanceof pg.Client, pool.options.min],
    returns: [true, true, 0],
  },
  'query with promises': {
    async run(pool) {
      const results = [
        await pool.query(one),
        await pool.query('SELECT $1::int AS n', [1]),
        await pool.query({ name: 'prepared', text: 'SELECT $1::int', values: [1], rowMode: 'array' }),
      ];
      return [...results.map(result => result.rows), counts(pool)];
    },
    returns: [rows, rows, [[1]], [1, 1, 0]],
  },
  'query with callbacks': {
    async run(pool) {
      const [error, result] = await argumentsOf(done => pool.query(one, done));
      const [, second] = await argumentsOf(done => pool.query('SELECT $1::int AS n', [1], done));
      const [failure] = await argumentsOf(done => pool.query('SELECT 1 / 0', done));
      return [error, result.rows, second.rows, failure.code, counts(pool)];
    },
    returns: [undefined, rows, rows, '22012', [0, 0, 0]],
  },
  'connect with a promise, and release': {
    async run(pool) {
      const client = await pool.connect();
      const held = counts(pool);
      client.release();
      expect(() => client.release()).toThrow('already been released');
      const idle = counts(pool);
      (await pool.connect()).release(true);
      return [held, idle, counts(pool)];
    },
    returns: [
      [1, 0, 0],
      [1, 1, 0],
      [0, 0, 0],
    ],
  },
  'connect with a callback': {
    async run(pool) {
      const [error, client, release] = await argumentsOf(done => pool.connect(done));
      const [, result] = await argumentsOf(done => client.query(one, done));
      release();
      return [error, result.rows, release === client.release, counts(pool)];
    },
    returns: [undefined, rows, true, [1, 1, 0]],
  },
  'a full pool serves its queue in order': {
    config: { max: 1 },
    async run(pool) {
      const order: number[] = [];
      const queries = [1, 2, 3].map(n => pool.query(one).then(() => order.push(n)));
      const queued = counts(pool);
      await Promise.all(queries);
      return [queued, order];
    },
    returns: [
      [1, 0, 2],
      [1, 2, 3],
    ],
  },
  events: {
    async run(pool) {
      const seen: unknown[] = [];
      for (const name of ['connect', 'acquire', 'remove'] as const)
        pool.on(name as 'connect', () => seen.push(name));
      pool.on('release', error => seen.push(`release ${error}`));
      await pool.query(one);
      const failed = once(pool, 'error');
      const removed = argumentsOf(done => pool.once('remove', done));
      await postgres.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename LIKE 'v-%'`);
      await removed;
      return [seen, (await failed)[0].code];
    },
    returns: [['connect', 'acquire', 'release null', 'remove'], '57P01'],
  },
  'notifications and submittable queries': {
    async run(pool) {
      const client: PoolClient = await pool.connect();
      const notified = once(client, 'notification');
      await client.query(`LISTEN orders; NOTIFY orders, 'new'`);
      const [row] = await once(client.query(new pg.Query(one)), 'row');
      client.release(true);
      return [(await notified)[0].payload, row];
    },
    returns: ['new', { n: 1 }],
  },
  'end during a query, and use after it': {
    async run(pool) {
      const query = pool.query(one);
      await argumentsOf(done => pool.end(done));
      const [error] = await argumentsOf(done => pool.connect(done));
      return [(await query).rows, pool.ended, error.message, await failureOf(pool.query(one))];
    },
    returns: [rows, true, ...Array(2).fill('Cannot use a pool after calling end on the pool')],
  },
  'a database that does not exist': {
    config: { database: 'missing' },
    async run(pool) {
      const [error] = await argumentsOf(done => clientOf(pool).connect(done));
      const failures = [pool.query(one), pool.connect(), clientOf(pool).connect()];
      return [error.code, ...(await Promise.all(failures.map(failureOf)))];
    },
    returns: Array(4).fill('3D000'),
  },
  connectionTimeoutMillis: {
    config: { max: 1 },
    async run(pool) {
      const client = await pool.connect();
      pool.options.connectionTimeoutMillis = 50;
      return await failureOf(pool.connect()).finally(() => client.release());
    },
    returns: 'timeout exceeded when trying to connect',
  },
  'idleTimeoutMillis and min': {
    config: { idleTimeoutMillis: 20, min: 1 },
    async run(pool) {
      for (const client of await Promise.all([pool.connect(), pool.connect()])) client.release();
      await once(pool, 'remove');
      return counts(pool);
    },
    returns: [1, 1, 0],
  },
  maxLifetimeSeconds: {
    config: { maxLifetimeSeconds: 0.05, idleTimeoutMillis: 0 },
    async run(pool) {
      const client = await pool.connect();
      await vi.waitUntil(() => pool.expiredCount === 1, 20_000);
      client.release();
      const busy = counts(pool);
      await pool.query(one);
      await vi.waitUntil(() => pool.totalCount === 0, 20_000);
      return busy;
    },
    returns: [0, 0, 0],
  },
  maxUses: {
    config: { maxUses: 2 },
    run: async pool => [
      await pool.query(one).then(() => pool.totalCount),
      await pool.query(one).then(() => pool.totalCount),
    ],
    returns: [1, 0],
  },
  'Client with promises': {
    async run(pool) {
      const client = clientOf(pool);
      // Older versions of `pg` resolve without the client.
      expect([client, undefined]).toContain(await client.connect());
      const again = await failureOf(client.connect());
      const result = await client.query(one);
      await client.end();
      return [again, result.rows, counts(pool)];
    },
    returns: ['Client has already been connected. You cannot reuse a client.', rows, [0, 0, 0]],
  },
  'Client with callbacks, and a query before it has connected': {
    async run(pool) {
      const client = clientOf(pool);
      const connected = argumentsOf(done => client.connect(done));
      const [, result] = await argumentsOf(done => client.query(one, done));
      await argumentsOf(done => client.end(done));
      const [error, given] = await connected;
      return [error, given === client, result.rows];
    },
    returns: [null, true, rows],
  },
  'Client cancels a query of the pool': {
    async run(pool) {
      const failure = failureOf(pool.query('SELECT pg_sleep(100)'));
      const client = clientOf(pool);
      await client.connect();
      const cancel = `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'`;
      await vi.waitUntil(async () => (await client.query(cancel)).rowCount, 20_000);
      await client.end();
      return await failure;
    },
    returns: '57014',
  },
  'Client with an explicit user and password': {
    async run(pool) {
      const client = clientOf(pool, {
        ...pool.options,
        user: 'legacy',
        password: postgres.connection.password,
      });
      await client.connect();
      return (await client.query('SELECT session_user').finally(() => client.end())).rows;
    },
    returns: [{ session_user: 'legacy' }],
  },
};

it.for(Object.entries(cases))('pgPool behaves like pg.Pool: %s', async ([, { config, run, returns }]) => {
  const { username, password } = lease.user.data;
  const settings = { ...configFor(postgres), ...config };
  const pools = {
    plain: new pg.Pool({ ...settings, user: username, password }),
    leased: pgPool(pg.Pool, lease.user, settings),
    static: pgPool(pg.Pool, async () => ({ username, password }), settings),
  };
  const results: Record<string, unknown> = {};
  for (const [kind, pool] of Object.entries(pools)) {
    pool.on('error', () => {});
    results[kind] = await run(pool);
    if (!pool.ending) await pool.end();
  }
  expect(results).toEqual({ plain: returns, leased: returns, static: returns });
});
