import { expect, it, onTestFinished } from 'vitest';
import { database } from '../../../src/engines/index.ts';
import type { Login } from '../../servers/start-postgres.ts';
import { startShop } from './shop.ts';

const migration = `
  CREATE SCHEMA migrations;
  CREATE TABLE migrations.applied (name text);
  CREATE TYPE state AS ENUM ('open');
  CREATE TABLE orders (id serial PRIMARY KEY, state state);
  CREATE FUNCTION order_count() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM orders';
  INSERT INTO orders (state) VALUES ('open')`;

it.each(['openbao-2.7.2', 'vault-2.0.1'] as const)(
  "with the manual's database role, the tables of a SQL migration outlive its dynamic user, on %s",
  { retry: 0 },
  async flavor => {
    const { root, postgres, users, stop } = await startShop(flavor);
    onTestFinished(stop);
    const sql = postgres.sql as (statement: string, login: Login) => Promise<string>;
    const first = await database(root).credentials('app');
    await sql(migration, first.data);
    const next = await database(root).credentials('app');
    await sql("INSERT INTO orders (state) VALUES ('open'); TABLE migrations.applied", next.data);

    await root.write('sys/leases/revoke', { lease_id: first.lease_id, sync: true });
    expect(await users()).toBe(next.data.username);
    await sql("ALTER TABLE orders ADD note text; ALTER TYPE state ADD VALUE 'paid'", next.data);
    expect(await sql('SELECT order_count(), current_user, session_user', next.data)).toBe(
      `2|shop_users|${next.data.username}`,
    );
  },
);
