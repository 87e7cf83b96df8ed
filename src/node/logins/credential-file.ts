import { readOptions } from '../../core/options/read-options.ts';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import { readSetting } from '../environment/environment.ts';
import {
  type CredentialFileOptions,
  credentialFileOptions,
  watchedCredential,
} from '../files/watched-credential.ts';
import { homeTokenFile } from './home-token-file.ts';

export type { CredentialFileOptions };

/**
 * Returns a credential source that reads a secret_id from a file for every login. Surrounding whitespace is
 * removed. When the file changes, a session that is waiting for a new secret_id logs in immediately. A
 * missing or empty file fails only the current login.
 *
 * @example
 * ```ts
 * const method = appRole({ roleId: roleIdFile('/run/role-id'), secretId: secretIdFile('/run/secret-id') });
 * ```
 */
export function secretIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential(
    'secret_id',
    path,
    readOptions('secretIdFile', options, credentialFileOptions, arguments[2]),
  );
}

/**
 * Returns a credential source that reads a token from a file, such as one that an agent rewrites. When the
 * file changes, the session uses the new token immediately. The default path is where `bao login` and
 * `vault login` store their token: `BAO_TOKEN_PATH`, `VAULT_TOKEN_PATH` or `~/.vault-token`. To also honour
 * `VAULT_TOKEN` and token helpers as they do, use `cliToken`. On Windows, `~` is the user's profile, or
 * `HOME` if only that has a token file.
 *
 * @example
 * ```ts
 * const method = tokenMethod(tokenFile('/run/vault/token'));
 * ```
 */
export function tokenFile(
  path: string | undefined = readSetting(process.env, 'TOKEN_PATH')?.value,
  options: CredentialFileOptions = {},
): CredentialSource {
  const own = readOptions('tokenFile', options, credentialFileOptions, arguments[2]);
  return path === undefined ? homeTokenFile(own) : watchedCredential('token', path, own);
}

/**
 * Returns a credential source that reads a JWT from a file for every login. When the file changes, a session
 * whose last login failed retries immediately. A missing or empty file fails only the current login.
 *
 * @example
 * ```ts
 * const method = jwt({ role: 'app', jwt: jwtFile('/run/secrets/jwt') });
 * ```
 */
export function jwtFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential('jwt', path, readOptions('jwtFile', options, credentialFileOptions, arguments[2]));
}

/**
 * Returns a credential source that reads the pod's service account token, for the `kubernetes` method of
 * `./auth/methods`. Kubernetes replaces the token before it expires, so the file is read for every login.
 * Pass `path` to use a projected token with its own audience.
 *
 * @example
 * ```ts
 * const method = kubernetes({ role: 'app', jwt: serviceAccountToken() });
 * ```
 */
export function serviceAccountToken(
  path = '/var/run/secrets/kubernetes.io/serviceaccount/token',
  options: Pick<CredentialFileOptions, 'pollMs'> = {},
): CredentialSource {
  return watchedCredential(
    'service account token',
    path,
    readOptions('serviceAccountToken', options, credentialFileOptions, arguments[2]),
  );
}

/**
 * Returns a credential source that reads a password from a file for every login. Trailing line breaks are
 * removed, but spaces are part of the password. When the file changes, a session that is waiting for a new
 * password logs in immediately.
 *
 * @example
 * ```ts
 * const method = userpass({ username: 'app', password: passwordFile('/run/secrets/password') });
 * ```
 */
export function passwordFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential(
    'password',
    path,
    readOptions('passwordFile', options, credentialFileOptions, arguments[2]),
  );
}

/**
 * Returns a credential source that reads a role_id from a file for every login, like {@link secretIdFile}.
 *
 * @example
 * ```ts
 * const method = appRole({ roleId: roleIdFile('/run/role-id'), secretId: secretIdFile('/run/secret-id') });
 * ```
 */
export function roleIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return watchedCredential(
    'role_id',
    path,
    readOptions('roleIdFile', options, credentialFileOptions, arguments[2]),
  );
}
