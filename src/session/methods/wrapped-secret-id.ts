import { InvalidInputError } from '../../core/errors.ts';
import { type Credential, type CredentialSource, normalizeCredential } from './credential-source.ts';
import { DeliveredSecretId } from './delivered-secret-id.ts';

export interface WrappedSecretIdOptions {
  /** The wrapping token, or a source for it, such as `secretIdFile` of `./node`. */
  readonly wrappingToken: Credential;
  /** The name of the role that the secret_id was created for. */
  readonly role: string;
  /** The path below `auth/` where AppRole is mounted. Default `approle`. */
  readonly mount?: string | undefined;
}

/**
 * Returns a source for a secret_id that was delivered in a wrapping token, for {@link appRole}. Each token is
 * unwrapped once, and its secret_id stays in memory for later logins.
 *
 * If the source has `watch`, as `secretIdFile` does, a session unwraps a new token when half of its TTL is over,
 * or at a login before then. Until then, a restarted process can use it. A function is called at every login, and
 * at no other time. It must return the same token as before, or a new one that is still valid. If a new token
 * is unusable, the session emits `method-skipped` and keeps the old secret_id.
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
  const delivered = new DeliveredSecretId(source, { mount, role, remedy });
  return {
    read: context => delivered.forLogin(context),
    watch: changed => source.watch(changed),
    accepted() {
      // The source may delete what it returned last, and the next process may need a pending token.
      if (delivered.dueInMs === undefined) source.accepted();
    },
    wrappedSources: source.isWatched ? [delivered] : [],
  };
}
