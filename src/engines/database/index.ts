/** The database engine: users with a lease, and passwords that rotate. */
export { type Database, database } from './database.ts';
export type * from './database-types.ts';
