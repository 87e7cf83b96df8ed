/** Procedures with keys: many requests, one goal. Knows nothing of how a cluster is formed. */
export type * from '../sys/generate-root.ts';
export type * from '../sys/rekey.ts';
export type * from '../sys/rotate.ts';
export * from '../sys/sys-keys.ts';
export type * from './ceremony-event.ts';
export * from './errors.ts';
export * from './find-root-tokens.ts';
export { generateRootToken } from './generate-root-token.ts';
export * from './keep-unsealed.ts';
export { migrateSeal } from './migration/migrate-seal.ts';
export type {
  MigrateSealOptions,
  SealMigrationPlan,
  SealMigrationProgress,
  SealMigrationReport,
  SealRestart,
} from './migration/migration-plan.ts';
export * from './read-key-ages.ts';
export * from './rehearse-shares.ts';
export * from './rekey-cluster.ts';
export * from './revoke-root-token.ts';
export type { GenerateRootOptions } from './root-attempt.ts';
export * from './rotate-keyring.ts';
export type * from './share-source.ts';
export * from './stores/index.ts';
export * from './unseal-node.ts';
export { withRootToken } from './with-root-token.ts';
