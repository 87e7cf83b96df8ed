import { CredentialsError } from '../../auth/credentials-error.ts';
import type { TokenInfo } from '../../auth/routes.ts';
import { isVaultError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { Secret } from '../../core/secret.ts';
import { isInvalidTokenError } from '../../renewal/classify-failure.ts';
import { type AuthMethod, alreadyRejectedError } from './auth-method.ts';
import { type Credential, normalizeCredential } from './credential-source.ts';

/**
 * Returns a login method for {@link openSession} that uses an existing token. The token is a string, a
 * function, or a source such as `tokenFile` from `./node`, which reads the file that an agent writes.
 *
 * The session looks the token up once, which consumes one use of a token with limited uses, and renews it if
 * possible. It replaces the token only if the source returns another one, and does not revoke it on close.
 *
 * @example
 * ```ts
 * import { openSession, tokenMethod, VaultClient } from '@org/vault-lifecycle';
 * import { tokenFile } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({ address: 'https://vault.example:8200' });
 * const session = await openSession(vault, tokenMethod(tokenFile('/run/vault/token')));
 * ```
 */
export function tokenMethod(token: Credential): AuthMethod {
  rejectExtra('tokenMethod', arguments[1]);
  const source = normalizeCredential('token', token);
  let rejected: Secret | undefined;
  let last: Secret | undefined;

  return {
    name: 'token',
    async login({ vault, signal, reason }) {
      if (reason === 'asked') rejected = undefined;
      // A request in flight may need the last use of this token, which a lookup would consume.
      if (reason === 'uses') rejected = last;
      const secret = await source.read({ vault, signal, refused: rejected !== undefined });
      const client_token = secret.reveal();
      if (rejected?.reveal() === client_token) {
        throw alreadyRejectedError('token: the token has no uses left or', source.constant);
      }
      const route = 'GET /auth/token/lookup-self';
      try {
        const authority = { current: () => client_token };
        const { body } = await vault.send({ route, needs: ['data'], authority, signal });
        const { data } = body as { data: TokenInfo };
        rejected = undefined;
        last = secret;
        source.accepted();
        return {
          client_token,
          given: true,
          accessor: data.accessor,
          policies: data.policies ?? [],
          entity_id: data.entity_id,
          // A server rounds the TTL, so a token in its last moment has 0 like one that never expires.
          lease_duration: data.ttl <= 0 && data.expire_time ? 1 : data.ttl,
          renewable: data.renewable === true,
          token_type: data.type,
          num_uses: data.num_uses,
        };
      } catch (error) {
        if (!isVaultError(error, 'PERMISSION_DENIED')) throw error;
        // If a policy denies the lookup, the token is valid, but its expiry is unknown.
        if (!isInvalidTokenError(error)) {
          return { client_token, given: true, lease_duration: 0, renewable: false };
        }
        rejected = secret;
        throw new CredentialsError(
          'token: the server does not know this token: it is revoked, expired or from another cluster',
          {
            remedy: source.constant ? 'none' : 'ask-again',
            cause: error,
          },
        );
      }
    },
    watch: changed => source.watch(changed),
  };
}
