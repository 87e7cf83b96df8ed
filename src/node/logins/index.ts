/** The ways to log in that need Node: the environment, certificate files, a browser, and the identities of clouds. */
export { appRoleFromEnv } from './approle-from-env.ts';
export { envCredential } from './env-credential.ts';
