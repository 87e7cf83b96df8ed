/** The database engine: users with a lease, and passwords that rotate. */
export { type Database, database } from './database.ts';
export type {
  DatabaseConnection,
  DatabaseConnectionInput,
  DatabaseCredentials,
  DatabaseRole,
  DatabaseRoleInput,
  DatabaseRotation,
  DatabaseStaticCredentials,
  DatabaseStaticRole,
  DatabaseStaticRoleInput,
} from './database-types.ts';
export { pgPool } from './pg-pool.ts';
