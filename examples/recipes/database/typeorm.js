/**
 * Rotating credentials for TypeORM 1.1, which creates its pool through the driver. At shutdown, await
 * `dataSource.destroy()` before you close the session.
 */

import { database, pgPool } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import pg from 'pg';
import { DataSource } from 'typeorm';
import { session } from './session.js';

const user = await new LeaseSet(session).issue(database(session).leased('app'));

function Pool(config) {
  return pgPool(pg.Pool, user, config);
}

export const dataSource = await new DataSource({
  type: 'postgres',
  driver: { ...pg, Pool },
  host: 'db.internal',
  database: 'shop',
}).initialize();
