/** The server: one method of `vault.sys` for each request. Procedures of several steps are in `seal` and `lifecycle`. */
export * from './audit.ts';
export * from './auth-methods.ts';
export * from './capabilities.ts';
export type { Health, HealthState } from './health.ts';
export type * from './key-routes.ts';
export * from './leases.ts';
export * from './mounts.ts';
export * from './policies.ts';
export type * from './routes.ts';
export * from './sys.ts';
export * from './wrapping.ts';
