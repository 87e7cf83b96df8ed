import { type Stats, unwatchFile, watchFile } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { CredentialsError } from '../auth/credentials-error.ts';
import { InvalidInputError } from '../core/errors.ts';
import { Secret } from '../core/secret.ts';
import type { CredentialSource } from '../session/methods/credential-source.ts';
import { readSetting } from './environment.ts';
import { readSettledFile } from './settled-file.ts';
import { shownPath } from './shown-path.ts';

export interface CredentialFileOptions {
  /** How often to look whether the file has changed. Default 1000. */
  readonly pollMs?: number | undefined;
  /** Deletes the file once a login with it has worked; its content is kept in memory. Default false. */
  readonly removeAfterLogin?: boolean | undefined;
}

/**
 * Reads a secret_id from a file, anew for every login. When the file changes, a session that waits for another
 * secret_id logs in at once. White space around it is cut off. A file that is missing or empty fails that login only.
 */
export function secretIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return credentialFile('secret_id', path, options);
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
  return credentialFile('token', path, options);
}

/**
 * Reads a JWT from a file, anew for every login. When the file changes, a session whose last login failed tries again
 * at once. A file that is missing or empty fails that login only.
 */
export function jwtFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return credentialFile('jwt', path, options);
}

/**
 * Reads the token of the pod's service account, for `kubernetes` of `./auth/methods`. Kubernetes replaces the token
 * before it expires, so the file is read anew for every login. Pass `path` for a projected token with its own audience.
 */
export function serviceAccountToken(
  path = '/var/run/secrets/kubernetes.io/serviceaccount/token',
  options: Pick<CredentialFileOptions, 'pollMs'> = {},
): CredentialSource {
  return credentialFile('service account token', path, options);
}

/**
 * Reads a password from a file, anew for every login. Line breaks at its end are removed; spaces are part of the
 * password. When the file changes, a session that waits for another password logs in at once.
 */
export function passwordFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return credentialFile('password', path, options);
}

/** Reads a role_id from a file, anew for every login, as {@link secretIdFile} reads a secret_id. */
export function roleIdFile(path: string, options: CredentialFileOptions = {}): CredentialSource {
  return credentialFile('role_id', path, options);
}

const largestBytes = 65_536;

function credentialFile(what: string, path: string, options: CredentialFileOptions): CredentialSource {
  const { pollMs = 1000, removeAfterLogin = false } = options;
  if (typeof path !== 'string' || path === '') {
    throw new InvalidInputError('path', `must name the file with the ${what}`);
  }
  let kept: Secret | undefined;
  return {
    async read() {
      const text = await readSettled(what, path, kept !== undefined);
      if (text === undefined) return kept as Secret;
      kept = removeAfterLogin ? new Secret(text) : undefined;
      return text;
    },
    watch(changed) {
      const onLook = (now: Stats, before: Stats): void => {
        const same = now.mtimeMs === before.mtimeMs && now.ino === before.ino && now.size === before.size;
        if (!same && now.mtimeMs > 0) changed();
      };
      watchFile(path, { persistent: false, interval: pollMs }, onLook);
      return () => unwatchFile(path, onLook);
    },
    async accepted() {
      // Gone already is as good; not allowed must not end a session that works.
      if (removeAfterLogin) await unlink(path).catch(() => {});
    },
  };
}

/** The file's text; `undefined` when it is gone and may be. */
async function readSettled(what: string, path: string, mayBeGone: boolean): Promise<string | undefined> {
  let text: string;
  try {
    const content = await readSettledFile(path, largestBytes);
    text = what === 'password' ? content.replace(/[\r\n]+$/, '') : content.trim();
  } catch (error) {
    const { code } = ((error as Error).cause ?? {}) as { code?: unknown };
    if (code === 'ENOENT' && mayBeGone) return undefined;
    if (code !== 'ENOENT' && code !== 'EACCES') throw error;
    throw new CredentialsError(`${what}: ${(error as Error).message}`);
  }
  if (text === '') throw new CredentialsError(`${what}: ${shownPath(path)}: the file is empty`);
  return text;
}
