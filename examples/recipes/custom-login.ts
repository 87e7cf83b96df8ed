/**
 * A custom login method for `openSession`. It only logs in, and the session does the rest.
 *
 * It remembers a rejected password, so that the session's retries cannot lock the user out. `reason` is
 * `'asked'` when you call `session.login()`.
 */
import type { AuthMethod, GrantedToken } from '@org/vault-lifecycle';
import { CredentialsError, isVaultError } from '@org/vault-lifecycle';

export const userpass = (name: string, password: () => Promise<string>): AuthMethod => {
  let rejected: string | undefined;
  return {
    name: 'userpass',
    async login({ vault, signal, reason }) {
      const text = await password();
      if (text === rejected && reason !== 'asked') throw new CredentialsError('userpass: rejected already');
      try {
        const { body } = await vault.send({
          route: 'POST /auth/userpass/login/{name}',
          params: { name },
          body: { password: text },
          repeat: 'unsent',
          signal,
        });
        return (body as { auth: GrantedToken }).auth;
      } catch (error) {
        if (isVaultError(error, 'CREDENTIALS_REJECTED')) rejected = text;
        throw error;
      }
    },
  };
};
