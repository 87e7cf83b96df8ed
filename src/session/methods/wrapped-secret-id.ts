import { CredentialsError } from '../../auth/credentials-error.ts';
import { InvalidInputError, isVaultError, type VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { waitFor } from '../../core/wait.ts';
import {
  type Credential,
  type CredentialContext,
  type CredentialSource,
  normalizeCredential,
} from './credential-source.ts';

export interface WrappedSecretIdOptions {
  /** The wrapping token, or a source for it, such as `secretIdFile` of `./node`. */
  readonly wrappingToken: Credential;
  /** The name of the role that the secret_id was created for. */
  readonly role: string;
  /** The path below `auth/` where AppRole is mounted. Default `approle`. */
  readonly mount?: string | undefined;
}

/**
 * Returns a source for a secret_id that was delivered in a wrapping token, for {@link appRole}. The token is
 * unwrapped once, and the secret_id stays in memory for later logins. Another token is unwrapped only after
 * the server rejected the secret_id.
 *
 * Before it unwraps the token, it looks up the token's creation path, which must be the `secret-id` endpoint
 * of this role. The path differs if somebody unwrapped the secret_id and wrapped it again.
 *
 * @example
 * ```ts
 * import { appRole, openSession, VaultClient } from '@org/vault-lifecycle';
 * import { wrappedSecretId } from '@org/vault-lifecycle/auth/methods';
 * import { secretIdFile } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({ address: 'https://vault.example:8200' });
 * const secretId = wrappedSecretId({ wrappingToken: secretIdFile('/run/secrets/wrapped'), role: 'app' });
 * const session = await openSession(vault, appRole({ roleId: 'my-role-id', secretId }));
 * ```
 *
 * Its `read` throws {@link CredentialsError} with one of two codes. `WRAP_TAMPERED` means that the token was
 * created elsewhere: treat the secret_id as stolen, and destroy it by its accessor. `WRAPPING_TOKEN_INVALID`
 * means that the token has expired or was used before, perhaps by somebody else.
 */
export function wrappedSecretId(options: WrappedSecretIdOptions): CredentialSource {
  const { role, mount = 'approle' } = options;
  if (typeof role !== 'string' || role === '')
    throw new InvalidInputError('role', 'must be the name of the role');
  const source = normalizeCredential('wrappingToken', options.wrappingToken);
  const remedy = source.constant ? 'none' : 'ask-again';
  let secretId: Secret | undefined;
  let consumedToken: Secret | undefined;
  let unwrapping: Promise<Secret> | undefined;

  return {
    async read(context) {
      if (secretId !== undefined && !context.refused) return secretId;
      // A token can be unwrapped only once, so callers share one attempt, and an aborted login does not abort
      // the unwrap request.
      unwrapping ??= unwrap(context).finally(() => {
        unwrapping = undefined;
      });
      return await waitFor(unwrapping, { signal: context.signal, where: 'wrapped secret_id' });
    },
    watch: changed => source.watch(changed),
    accepted: () => source.accepted(),
  };

  async function unwrap(context: CredentialContext): Promise<Secret> {
    const wrappingToken = await source.read(context);
    if (consumedToken?.reveal() === wrappingToken.reveal()) {
      if (secretId !== undefined) return secretId;
      throw new CredentialsError(
        'wrapped secret_id: this wrapping token was used already; create a new one',
        {
          code: 'WRAPPING_TOKEN_INVALID',
          remedy,
        },
      );
    }
    const { vault, signal } = context;
    const token = wrappingToken.reveal();
    try {
      const lookup = await vault.send({
        route: 'POST /sys/wrapping/lookup',
        body: { token },
        repeat: 'safe',
        signal,
      });
      const path = (lookup.body as { data?: { creation_path?: unknown } } | undefined)?.data?.creation_path;
      if (!isCreationPathOfRole(path, mount, role)) {
        consumedToken = wrappingToken;
        throw tampered(`was created at ${String(path)}, not at auth/${mount}/role/${role}/secret-id`, remedy);
      }
      // From here on the token may have been consumed, unless the request is never sent.
      consumedToken = wrappingToken;
      const authority = { current: () => token };
      const unwrapped = await vault.send({
        route: 'POST /sys/wrapping/unwrap',
        authority,
        repeat: 'never',
      });
      const id = (unwrapped.body as { data?: { secret_id?: unknown } | null } | undefined)?.data?.secret_id;
      if (typeof id !== 'string') throw tampered('contains no secret_id', remedy);
      secretId = new Secret(id);
      return secretId;
    } catch (error) {
      // A request that fails during an election has rarely consumed the token. If it has, the lookup of the
      // next login detects that.
      if (isVaultError(error) && (Object(error).unsent === true || isClusterUnavailable(error)))
        consumedToken = undefined;
      if (!isVaultError(error, 'WRAPPING_TOKEN_INVALID') || error instanceof CredentialsError) throw error;
      consumedToken = wrappingToken;
      throw new CredentialsError(
        'wrapped secret_id: the wrapping token was used already, or has expired. If you did not use it, somebody else has the secret_id: destroy it by its accessor',
        { code: 'WRAPPING_TOKEN_INVALID', remedy, cause: error },
      );
    }
  }
}

function isClusterUnavailable({ code, retryable }: VaultError): boolean {
  if (code === 'REDIRECT_REFUSED') return retryable;
  return code === 'NO_ACTIVE_NODE' || code === 'RATE_LIMITED' || code === 'SEALED';
}

/** Compares a creation path with that of the role. Mounts are case-sensitive, but role names are not. */
function isCreationPathOfRole(path: unknown, mount: string, role: string): boolean {
  if (typeof path !== 'string') return false;
  const before = `auth/${mount}/role/`;
  return (
    path.startsWith(before) && path.slice(before.length).toLowerCase() === `${role.toLowerCase()}/secret-id`
  );
}

function tampered(what: string, remedy: 'ask-again' | 'none'): CredentialsError {
  return new CredentialsError(
    `wrapped secret_id: the wrapping token ${what}; somebody may have unwrapped the secret_id and wrapped it again. Destroy it by its accessor`,
    { code: 'WRAP_TAMPERED', remedy },
  );
}
