import { homedir } from 'node:os';
import { join } from 'node:path';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import { readSetting } from '../environment/environment.ts';
import { type CredentialFileOptions, watchedCredential } from './watched-credential.ts';

export type { CredentialFileOptions };

/**
 * Reads a secret_id from a file, anew for every login. When the file changes, a session that waits for another
 * secret_id logs in at once. White space around it is cut off. A file that is missing or empty fails that login only.
 */
export function secretIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential('secret_id', path, options);
}

/**
 * Reads a token from a file that an agent rewrites. Without a path it is the file where `bao login` and `vault login`
 * store their token: the one that `BAO_TOKEN_PATH` or `VAULT_TOKEN_PATH` names, or `~/.vault-token`. When the file
 * changes, the session uses the new token at once.
 */
export function tokenFile(
  path: string = readSetting(process.env, 'TOKEN_PATH')?.value ?? join(homedir(), '.vault-token'),
  options: CredentialFileOptions = {},
): CredentialSource {
  return watchedCredential('token', path, options);
}

/**
 * Reads a JWT from a file, anew for every login. When the file changes, a session whose last login failed tries again
 * at once. A file that is missing or empty fails that login only.
 */
export function jwtFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential('jwt', path, options);
}

/**
 * Reads the token of the pod's service account, for `kubernetes` of `./auth/methods`. Kubernetes replaces the token
 * before it expires, so the file is read anew for every login. Pass `path` for a projected token with its own audience.
 */
export function serviceAccountToken(
  path = '/var/run/secrets/kubernetes.io/serviceaccount/token',
  options: Pick<CredentialFileOptions, 'pollMs'> = {},
): CredentialSource {
  return watchedCredential('service account token', path, options);
}

/**
 * Reads a password from a file, anew for every login. Line breaks at its end are removed; spaces are part of the
 * password. When the file changes, a session that waits for another password logs in at once.
 */
export function passwordFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential('password', path, options);
}

/** Reads a role_id from a file, anew for every login, as {@link secretIdFile} reads a secret_id. */
export function roleIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential('role_id', path, options);
}
