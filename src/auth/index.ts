/** The auth methods and the token store, one file for each page of the API. Knows nothing of sessions. */
export { AppRoleApi, type AppRoleCredentials } from './approle.ts';
export { Auth } from './auth.ts';
export { AuthMountMissingError } from './auth-mount-missing-error.ts';
export { CredentialsError, type CredentialsRemedy } from './credentials-error.ts';
export {
  type MfaAnswer,
  type MfaCodes,
  type MfaMethod,
  MfaRequiredError,
  type MfaRequirement,
} from './mfa.ts';
export type {
  AppRole,
  AppRoleLoginRequest,
  AppRoleRequest,
  AuthRoutes,
  SecretId,
  SecretIdInfo,
  SecretIdRequest,
  TokenCreateRequest,
  TokenInfo,
  TokenRole,
  TokenRoleRequest,
} from './routes.ts';
export { TokenApi, TokenRolesApi } from './token.ts';
