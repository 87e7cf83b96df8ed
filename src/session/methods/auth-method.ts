import { CredentialsError } from '../../auth/credentials-error.ts';
import type { MfaAnswer } from '../../auth/mfa.ts';
import type { Clock } from '../../core/clock.ts';
import type { AuthInfo } from '../../core/envelope.ts';
import type { LoginReason } from '../../renewal/state.ts';
import type { Requester } from '../../routes.ts';

/**
 * A way to log in. `openSession` calls `login` whenever it needs a new token, and does the rest: renewal, retries,
 * replacement, revocation. Write your own for an auth method that this package does not have.
 *
 * After a rejected login, the session soon calls `login` again, in case there are other credentials by then. The method
 * must not send the same ones twice, because five rejected logins lock a user.
 *
 * `login` may throw the errors of `vault` as they are, or {@link CredentialsError} if it has no credentials, or only
 * rejected ones. The session treats every other error as one that may pass.
 *
 * @example
 * ```ts
 * import { type AuthMethod, CredentialsError, type GrantedToken, isVaultError } from '@org/vault-lifecycle';
 *
 * const userpass = (name: string, password: () => Promise<string>): AuthMethod => {
 *   let refused: string | undefined;
 *   return {
 *     name: 'userpass',
 *     async login({ vault, signal, reason }) {
 *       const text = await password();
 *       if (text === refused && reason !== 'asked') throw new CredentialsError('userpass: rejected already');
 *       try {
 *         const { body } = await vault.send({
 *           route: 'POST /auth/userpass/login/{name}',
 *           params: { name },
 *           body: { password: text },
 *           repeat: 'unsent',
 *           signal,
 *         });
 *         return (body as { auth: GrantedToken }).auth;
 *       } catch (error) {
 *         if (isVaultError(error, 'CREDENTIALS_REJECTED')) refused = text;
 *         throw error;
 *       }
 *     },
 *   };
 * };
 * ```
 */
export interface AuthMethod {
  /** The name in events and errors, for example `approle`. */
  readonly name: string;
  /** How long a login may take, if it waits for a person. It replaces the default time limits of the session. */
  readonly loginMs?: number;
  /** Logs in and returns the token. The session never calls it twice at a time. */
  login(context: LoginContext): Promise<GrantedToken>;
  /** Calls `changed` when there may be other credentials. Returns a function that stops this. */
  watch?(changed: () => void): () => void;
}

export interface LoginContext {
  /** The client, without a token. */
  readonly vault: Requester;
  /** The session's clock, for delays. */
  readonly clock: Clock;
  /** Fires when the session no longer needs the result. If a token still arrives, the session revokes it. */
  readonly signal: AbortSignal;
  /** Why the session logs in. For `asked`, somebody called `login()`: send credentials again that were rejected. */
  readonly reason: LoginReason;
  /** The `mfa` option of the session, for a method that completes its login itself. */
  readonly mfa?: MfaAnswer | undefined;
  /** Reports that a part of this method was skipped, and why, as an event `method-skipped`. */
  skipped(name: string, error: unknown): void;
}

/** The token that a login returned, under Vault's names. */
export interface GrantedToken extends Partial<AuthInfo> {
  /** Secret. */
  readonly client_token: string;
  /** Seconds; 0 for a token that does not expire. */
  readonly lease_duration: number;
  readonly renewable: boolean;
  /** True for a token that somebody else made. The session does not revoke it. */
  readonly given?: boolean;
}

/** Returns the error for credentials that the server rejected before. `constant`: there will be no others. */
export function refusedAlready(what: string, constant: boolean): CredentialsError {
  const message = `${what} was rejected by the server, ${
    constant
      ? 'and it is a fixed value; pass a function or a file to allow for another'
      : 'and its source still returns the same'
  }`;
  return new CredentialsError(message, { remedy: constant ? 'none' : 'ask-again' });
}
