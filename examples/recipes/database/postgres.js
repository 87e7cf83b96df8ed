/**
 * Rotating credentials for postgres.js 4.3. At shutdown, await `sql.end()` before you close the session.
 *
 * Each rotation creates a client. A static role needs that too, because the old client keeps returning a
 * login error for up to 20 seconds.
 *
 * - Import `sql` wherever you query, because a copy stops working at the next rotation.
 * - `sql.listen` does not survive a rotation, so call it again on `next`.
 * - Omit `VALID UNTIL` from the role's creation statements, because postgres.js also reconnects during a
 *   Vault outage.
 *
 * Also add `onQueryError` from docs/database.md, and `withRetry` for a static role.
 */

import { database } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import postgres from 'postgres';
import { session } from './session.js';

export const user = await new LeaseSet(session).issue(database(session).leased('app'));
const connect = ({ username, password }) =>
  postgres({ host: 'db.internal', database: 'shop', username, password });

export let sql = connect(user.data);
user.onChange(async login => {
  const [old, next] = [sql, connect(login)];
  const isNewUser = login.username !== old.options.user;
  if (isNewUser) await next`SELECT 1`;
  sql = next;
  // end() waits for running queries; then the old user is revoked.
  if (isNewUser) await old.end();
  // Ending it now would fail the queries queued behind a rejected login.
  else setTimeout(() => old.end(), 60_000).unref();
});

// After an outage, Vault drops an expired user. This gets the next one within a second instead of 20.
const retry = () => user.usable || user.ready({ timeoutMs: 1000 }).catch(() => {});
setInterval(retry, 1000).unref();
