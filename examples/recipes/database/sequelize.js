/**
 * Rotating credentials for Sequelize 6.37. Its pool switches to a new user once that user has logged in, and
 * to a new password at once. At shutdown, await `sequelize.close()` before you close the session.
 *
 * Also add `onQueryError` from docs/database.md, and `withRetry` for a static role.
 */

import { database } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import { Sequelize } from 'sequelize';
import { session } from './session.js';

const revokeAfterMs = 60_000; // longer than your longest transaction
const leases = new LeaseSet(session, { revokeAfterMs });
export const user = await leases.issue(database(session).leased('app'));
const options = { dialect: 'postgres', host: 'db.internal', database: 'shop' };

let login = user.data;
export const sequelize = new Sequelize({
  ...options,
  hooks: { beforeConnect: config => Object.assign(config, login) },
  pool: { validate: client => client.user === login.username },
});
user.onChange(async next => {
  if (next.username !== login.username) {
    const test = new Sequelize({ ...options, ...next });
    await test.authenticate().finally(() => test.close());
  }
  login = next;
});

// After an outage, Vault drops an expired user. This gets the next one within a second instead of 20.
const retry = () => user.usable || user.ready({ timeoutMs: 1000 }).catch(() => {});
setInterval(retry, 1000).unref();
