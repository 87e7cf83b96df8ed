/**
 * Rotating credentials for mysql2 3.27, from an engine at `mysql` with `mysql-database-plugin`. At shutdown,
 * await `pool.end()` before you close the session.
 *
 * `end()` fails queued queries and open transactions, so the old pool gets a minute to drain. Import `pool`
 * wherever you query, because a copy would keep the old one.
 *
 * Also add `onQueryError` from docs/database.md, and `withRetry` for a static role.
 */

import { database } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import mysql from 'mysql2/promise';
import { session } from './session.js';

const drainMs = 60_000; // longer than your longest transaction
const leases = new LeaseSet(session, { revokeAfterMs: 2 * drainMs });
export const user = await leases.issue(database(session, 'mysql').leased('app'));
const connect = ({ username: user, password }) =>
  mysql.createPool({ host: 'db.internal', database: 'shop', user, password });

const { username } = user.data;
export let pool = connect(user.data);
user.onChange(async login => {
  const [old, next] = [pool, connect(login)];
  // A static role switches at once, because its old password no longer works.
  if (login.username !== username) await next.query('SELECT 1');
  pool = next;
  setTimeout(() => old.end().catch(console.warn), drainMs).unref();
});

// After an outage, Vault drops an expired user. This gets the next one within a second instead of 20.
const retry = () => user.usable || user.ready({ timeoutMs: 1000 }).catch(() => {});
setInterval(retry, 1000).unref();
