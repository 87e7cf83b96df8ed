/** Secrets: the KV engines, a cache for them, and leases. */

export type { AnyKv, AnyKvSecret } from './any-kv.ts';
export type { CacheKeeping } from './cache-entry.ts';
export type { CacheClient, CacheEvent, CacheHolder, SecretCacheOptions } from './cache-options.ts';
export { CachedKv1, CachedKv2 } from './cached-kv.ts';
export type { CachedReadOptions, CachedSecret } from './cached-secret.ts';
export * from './folders/folder-report.ts';
export * from './folders/read-folder.ts';
export * from './folders/transfer-folder.ts';
export * from './kv1.ts';
export * from './kv2.ts';
export type { LeaderReader } from './leader-reader.ts';
export type { Lease, LeaseClient, LeaseEvent, LeaseHolder, LeaseIssue } from './lease.ts';
export { LeaseSet, type LeaseSetOptions } from './lease-set.ts';
export * from './patch-metadata.ts';
export * from './read-subkeys.ts';
export type * from './routes.ts';
export { SecretCache, secretCache } from './secret-cache.ts';
export type { WalkOptions } from './walk-folders.ts';
export * from './watch/watch-secret.ts';
