/** The login methods that need Node: environment variables, certificate files, OIDC and cloud identities. */
export { appRoleFromEnv } from './approle-from-env.ts';
export { aws } from './aws-method.ts';
export type { AwsCredentials, AwsMethodOptions } from './aws-options.ts';
export { type AzureMethodOptions, type AzureWorkload, azure } from './azure-method.ts';
export { type ClientCertificateFilesOptions, clientCertificateFiles } from './client-certificate-files.ts';
export { envCredential } from './env-credential.ts';
export { type GcpMethodOptions, gcp } from './gcp-method.ts';
export { githubActionsIdToken } from './github-actions-id-token.ts';
export { type OidcMethodOptions, oidc } from './oidc-method.ts';
