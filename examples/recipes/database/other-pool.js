/**
 * Rotating credentials for a library that cannot use `pgPool`, shown with Knex's own pool.
 *
 * Fetch the credentials for each new connection, and reuse the last ones if that fails. Limit the lifetime of
 * connections, and set `revokeAfterMs` above that limit plus your longest transaction.
 *
 * Omit `VALID UNTIL` from the role's creation statements, because this pool must connect with an expired user
 * during a Vault outage. It does not retry a rejected login, so a connection can fail on a lagging replica or
 * just after an outage.
 *
 * Also add `onQueryError` from docs/database.md, and `withRetry` for a static role.
 */

import { database } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import knex from 'knex';
import { session } from './session.js';

const leases = new LeaseSet(session, { revokeAfterMs: 120_000 });
export const user = await leases.issue(database(session).leased('app'));
const credentials = () => user.ready({ timeoutMs: 2000 }).catch(() => user.data);
// Knex caches the result. Asking again keeps Vault's retries a second apart.
setInterval(credentials, 1000).unref();

export const db = knex({
  client: 'pg',
  pool: {
    min: 0,
    maxConnectionLifetimeMillis: 60_000,
    // After an outage, Vault drops an expired user at once, even if it has connections.
    validate: connection => connection.user === user.data.username,
  },
  async connection() {
    const login = await credentials();
    const { usable } = user;
    return {
      host: 'db.internal',
      database: 'shop',
      user: login.username,
      password: login.password,
      expirationChecker: () => user.data !== login || user.usable !== usable,
    };
  },
});
