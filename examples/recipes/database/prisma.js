/**
 * Rotating credentials for Prisma 7.10. At shutdown, await `prisma.$disconnect()` before you close the
 * session.
 *
 * Create the pool from the same copy of `pg` that the adapter imports. `prisma migrate` bypasses the adapter,
 * so build its URL from the `data` of `database(session).credentials('app')`.
 */

import { database, pgPool } from '@org/vault-lifecycle/engines';
import { LeaseSet } from '@org/vault-lifecycle/secrets';
import { PrismaPg } from '@prisma/adapter-pg';
import pg from 'pg';
import { PrismaClient } from './generated/client.ts';
import { session } from './session.js';

const user = await new LeaseSet(session).issue(database(session).leased('app'));
const pool = pgPool(pg.Pool, user, { host: 'db.internal', database: 'shop' });
const adapter = new PrismaPg(pool, { disposeExternalPool: true });
export const prisma = new PrismaClient({ adapter });
