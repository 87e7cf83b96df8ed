import { CredentialsError } from '../../auth/credentials-error.ts';
import type { MfaAnswer } from '../../auth/mfa.ts';
import type { Clock } from '../../core/clock.ts';
import type { AuthInfo } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { withheldFor } from '../../renewal/classify-failure.ts';
import { type LoginReason, never } from '../../renewal/state.ts';
import type { Requester } from '../../routes.ts';
import type { NormalizedCredential, WrappedSource } from './credential-source.ts';
import type { DirectoryStatus } from './password-retry.ts';

/**
 * A login method. `openSession` calls `login` whenever it needs a new token, and handles renewal, retries,
 * replacement and revocation itself. Implement this interface for an auth method that this package does not
 * support.
 *
 * After a rejected login, the session soon calls `login` again, in case the credentials have changed. The
 * method must not send rejected credentials again, because five rejected logins lock a user out.
 *
 * `login` may rethrow the errors of `vault`, or throw {@link CredentialsError} if it has no credentials, or
 * only rejected ones. The session treats every other error as transient.
 *
 * See `examples/recipes/custom-login.ts` for an example.
 */
export interface AuthMethod {
  /** The name in events and errors, for example `approle`. */
  readonly name: string;
  /**
   * The timeout of an interactive login, which waits for a person. It replaces the session's default
   * timeouts.
   */
  readonly loginMs?: number;
  /** Logs in and returns the token. The session never calls it concurrently. */
  login(context: LoginContext): Promise<GrantedToken>;
  /** Calls `changed` when the credentials may have changed. Returns a function that stops watching. */
  watch?(changed: () => void): () => void;
  /** @internal */
  readonly wrappedSources?: readonly WrappedSource[];
}

export interface LoginContext {
  /** The client, without a token. */
  readonly vault: Requester;
  /** The session's clock, for delays. */
  readonly clock: Clock;
  /** Fires when the session no longer needs the result. If a token still arrives, the session revokes it. */
  readonly signal: AbortSignal;
  /** @internal Fires when the session begins to close. `signal` fires later, so that a request can finish. */
  readonly closing?: AbortSignal;
  /** @internal */
  readonly directory?: DirectoryStatus;
  /**
   * Why the session logs in. `asked` means that `login()` was called, so send even credentials that were
   * rejected before.
   */
  readonly reason: LoginReason;
  /** The `mfa` option of the session, for a method that completes its login itself. */
  readonly mfa?: MfaAnswer | undefined;
  /** Emits a `method-skipped` event, which reports that a part of this method was skipped, and why. */
  skipped(name: string, error: unknown): void;
}

/** The token that a login returned, with Vault's field names. */
export interface GrantedToken extends Partial<AuthInfo> {
  /** The token itself. Keep it secret. */
  readonly client_token: string;
  /** The TTL in seconds, or 0 for a token that does not expire. */
  readonly lease_duration: number;
  readonly renewable: boolean;
  /** True for an existing token that the login did not create. The session does not revoke it. */
  readonly given?: boolean;
}

/**
 * Returns the error for credentials that the server rejected before. `constant` means that they cannot
 * change.
 */
export function alreadyRejectedError(what: string, constant: boolean, advice = ''): VaultError {
  const message = `${what} was rejected by the server, ${
    constant
      ? 'and it is a fixed value; pass a function or a file so that it can change'
      : 'and its source still returns the same value'
  }`;
  return withheldFor(
    never,
    new CredentialsError(message + advice, { remedy: constant ? 'none' : 'ask-again' }),
  );
}

/** After a rejection, returns `never` unless a source may have new credentials at its next read, as a function may. */
export function withheldMsOf(sources: readonly NormalizedCredential[]): number | undefined {
  return sources.every(({ constant, isWatched }) => constant || isWatched) ? never : undefined;
}
