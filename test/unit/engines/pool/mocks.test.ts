import { EventEmitter } from 'node:events';
import pg from 'pg';
import { newDb } from 'pg-mem';
import { expect, it, vi } from 'vitest';
import { addCleanup } from '../../../../src/core/session-cleanup.ts';
import { pgPool } from '../../../../src/engines/database/index.ts';

const data = { username: 'app', password: 'secret' };
const lease = { data, usable: true, ready: async () => data, hold: () => () => {} } as never;

class Bare {
  readonly Client = class {};
  readonly client = { release() {} };
  async connect() {
    return this.client;
  }
  async query(): Promise<string> {
    return 'rows';
  }
}
class WithOptions extends Bare {
  readonly options = { maxLifetimeSeconds: 300 };
}
class Complete extends WithOptions {
  readonly on = vi.fn();
}

it.each([Bare, WithOptions, Complete])('pgPool delegates to a mock of pg.Pool (case %#)', async Pool => {
  const pool = pgPool(Pool, lease, {});
  expect(await pool.query()).toBe('rows');
  for (let round = 0; round < 2; round++) {
    const client = await pool.connect();
    expect(client).toBe(pool.client);
    client.release();
  }
});

it('pgPool preserves the `query` spy of a mocked Pool', async () => {
  class Pool extends EventEmitter {
    readonly Client = class {};
    readonly options = {};
    readonly connect = vi.fn();
    readonly query = vi.fn();
  }
  const pool = pgPool(Pool, lease, {});
  await pool.query('SELECT 1');
  expect(pool.query).toHaveBeenCalledWith('SELECT 1');
});

it.each(['query', 'connect'])("pgPool leaves alone a factory's mock that has only `%s`", method => {
  const mock = Object.freeze({ [method]: vi.fn() });
  // biome-ignore lint/complexity/useArrowFunction: a constructor cannot be an arrow function
  const Pool = vi.fn(function () {
    return mock;
  });
  expect(pgPool(Pool, lease, {})).toBe(mock);
});

it("pgPool runs queries on pg-mem's pool", async () => {
  const pool = pgPool(newDb().adapters.createPg().Pool as typeof pg.Pool, lease, {});
  await pool.query('CREATE TABLE orders (id int); INSERT INTO orders VALUES (7)');
  const client = await pool.connect();
  expect((await client.query('SELECT id FROM orders')).rows).toEqual([{ id: 7 }]);
  client.release();
  await pool.end();
});

it.each([
  ['pg.Client', pg.Client],
  [
    "MySQL's pool",
    class {
      query() {}
      getConnection() {}
    },
  ],
  ['an unrelated class', class {}],
])('pgPool rejects %s, which would get no credentials', (_, Pool) => {
  expect(() => pgPool(Pool as never, lease)).toThrow('Pool: must be the class Pool');
});

it('pgPool rejects the pg module in place of its Pool class', () => {
  expect(() => pgPool({ Pool: Bare } as never, lease)).toThrow('Pool: must be the class Pool');
});

it('addCleanup, which registers a callback for session close, calls no method of an auto-mocked session', () => {
  const member = vi.fn();
  const remove = addCleanup(new Proxy({}, { get: () => member }), async () => {});
  remove();
  expect(member).not.toHaveBeenCalled();
});
