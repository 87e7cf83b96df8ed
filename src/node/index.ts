/** The features that need Node: connections, the environment and files. No other module imports `node:*`. */

export { type FollowAuditLogOptions, followAuditLog } from './audit/follow-audit-log.ts';
export { backupBucket } from './bucket/backup-bucket.ts';
export type { BackupBucketOptions } from './bucket/bucket-options.ts';
export {
  type CertificateFiles,
  type CertificateFilesOptions,
  certificateFiles,
  httpsAgent,
  httpsServer,
  serveCertificate,
  type WithCertificate,
} from './certificates/index.ts';
export { fromEnv } from './environment/from-env.ts';
export { backupFolder } from './files/backup-folder.ts';
export { fallbackFile } from './files/fallback-file.ts';
export { fileSink, fileSource } from './files/snapshot-file.ts';
export { type Spooled, type SpoolOptions, spool } from './files/spool.ts';
export {
  type AgeHolder,
  type Holder,
  type HolderFiles,
  type HolderFilesOptions,
  type HolderList,
  holderFiles,
  type KeyFile,
  type KubernetesKeyStoreOptions,
  keyFile,
  kubernetesKeyStore,
  type PassphraseHolder,
  type PgpHolder,
  type PromptSharesOptions,
  promptShares,
  readHolderList,
  shareFiles,
} from './keys/index.ts';
export { type CliToken, cliToken } from './logins/cli-token.ts';
export {
  type CredentialFileOptions,
  jwtFile,
  passwordFile,
  roleIdFile,
  secretIdFile,
  serviceAccountToken,
  tokenFile,
} from './logins/credential-file.ts';
export {
  type AwsCredentials,
  type AwsMethodOptions,
  type AzureMethodOptions,
  type AzureWorkload,
  appRoleFromEnv,
  aws,
  azure,
  type ClientCertificateFilesOptions,
  clientCertificateFiles,
  envCredential,
  type GcpMethodOptions,
  gcp,
  githubActionsIdToken,
  type OidcMethodOptions,
  oidc,
} from './logins/index.ts';
export { nodesFromSrv, type SrvRecord } from './nodes-from-srv.ts';
export { type NodeTransportOptions, nodeTransport } from './transport/node-transport.ts';
