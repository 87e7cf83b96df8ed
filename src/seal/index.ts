/** Procedures with keys, such as unseal and rekey. They do not depend on how a cluster is formed. */
export type { GenerateRootApi, GenerateRootPath } from '../sys/generate-root.ts';
export type { RekeyApi, RekeyPath } from '../sys/rekey.ts';
export type { RotateApi } from '../sys/rotate.ts';
export { type SysKeys, sysKeys } from '../sys/sys-keys.ts';
export type { CeremonyEvent, CeremonyListener, CeremonyStep } from './ceremony-event.ts';
export { NotConvergedError, SharesRejectedError } from './errors.ts';
export {
  type HoldReason,
  type KeepUnsealedEvent,
  type KeepUnsealedOptions,
  keepUnsealed,
} from './keep-unsealed.ts';
export type {
  MigrateSealOptions,
  SealMigrationProgress,
  SealMigrationReport,
  SealRestart,
} from './migration/migration-plan.ts';
export { type KeyAges, type ReadKeyAgesOptions, readKeyAges } from './read-key-ages.ts';
export type { RekeyReport } from './rekey/rekey-report.ts';
export type { RekeyOptions } from './rekey/run-rekey.ts';
export {
  type FindRootTokensOptions,
  findRootTokens,
  type RootTokenInfo,
} from './root-token/find-root-tokens.ts';
export { generateRootToken } from './root-token/generate-root-token.ts';
export { type RevokeRootTokenOptions, revokeRootToken } from './root-token/revoke-root-token.ts';
export type { GenerateRootOptions } from './root-token/root-attempt.ts';
export { withRootToken } from './root-token/with-root-token.ts';
export { type RotateKeyringOptions, rotateKeyring } from './rotate-keyring.ts';
export { type Rehearsal, type RehearseOptions, rehearseShares } from './shares/rehearse-shares.ts';
export type { HeldShare, KeyShare, ShareSource } from './shares/share-source.ts';
export {
  type AskSharesOptions,
  askShares,
  type ClusterKeys,
  checkClusterKeys,
  type KeyStore,
  type KeyStoreProblem,
  type KeyStoreScheme,
  type KeyStoresOptions,
  KeysExistError,
  KeysNotStoredError,
  keyStores,
  parseClusterKeys,
  type ShareQuestion,
  shareCheck,
  storedShares,
  vaultKeyStore,
} from './stores/index.ts';
export {
  type UnsealClusterNode,
  type UnsealClusterOptions,
  type UnsealClusterProgress,
  type UnsealClusterReport,
  unsealCluster,
} from './unseal-cluster.ts';
export { type UnsealedNode, type UnsealNodeOptions, type UnsealProgress, unsealNode } from './unseal-node.ts';
