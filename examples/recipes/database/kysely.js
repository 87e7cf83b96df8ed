/**
 * Rotating credentials for Kysely 0.29. At shutdown, await `db.destroy()` before you close the session.
 *
 * Kysely cancels a query from a second connection, which may belong to a newer user. That needs the following
 * grant, which lets your users terminate any session except those of superusers:
 *
 *     GRANT pg_signal_backend TO shop_users;
 */

import { database, pgPool } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { session } from './session.js';

const user = await new LeaseSet(session).issue(database(session).leased('app'));
const pool = pgPool(pg.Pool, user, { host: 'db.internal', database: 'shop' });
pool.on('error', error => console.warn(error.message));
export const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

export const listOrders = signal =>
  db.selectFrom('orders').selectAll().execute({ signal, inflightQueryAbortStrategy: 'cancel query' });
