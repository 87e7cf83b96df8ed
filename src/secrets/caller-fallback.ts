import { captureContext } from '#platform';
import { isVaultError } from '../core/errors.ts';
import { isUnauthorizedAtGateway } from '../http/errors/intermediary.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';

interface Caller {
  readonly inContext: ReturnType<typeof captureContext>;
}

/** Runs a request as the creator of a handle, or else as one of its callers. */
export type Send = <Result>(request: () => Promise<Result>) => Promise<Result>;

/** How long `ready` waits for a request with its caller's token, if it could return the last credentials instead. */
export const fallbackPatienceMs = 2000;

/**
 * A handle sends its requests in the async context of its creator, whose token may end with a job. A request that
 * calls on the handle are waiting for is then sent again in the context of those calls.
 */
export class CallerFallback {
  readonly #isEnabled: boolean;
  readonly #callers = new Set<Caller>();
  #lacksToken = false;
  #endReissue: (() => void) | undefined;

  constructor(client: { readonly hasCallerTokens?: boolean }) {
    this.#isEnabled = client.hasCallerTokens === true;
  }

  /** Whether the last request found no valid token, and a caller's has not been tried yet. */
  get mayHelp(): boolean {
    return this.#lacksToken && this.#callers.size > 0;
  }

  /** Offers the token of the current async context, until it is denied or the returned function is called. */
  offer(): () => void {
    if (!this.#isEnabled) return () => {};
    const caller = { inContext: captureContext() };
    this.#callers.add(caller);
    return () => this.#callers.delete(caller);
  }

  /** Offers that token while `call` runs. */
  during<Result>(call: () => Promise<Result>): Promise<Result> {
    if (!this.#isEnabled) return call();
    const withdraw = this.offer();
    return call().finally(withdraw);
  }

  /** Offers that token until `endReissue`, because `reissue` returns before its requests are sent. */
  beginReissue(): void {
    this.endReissue();
    this.#endReissue = this.offer();
  }

  endReissue(): void {
    this.#endReissue?.();
  }

  /** Call this in the creator's async context. */
  readonly send: Send = request => (this.#isEnabled ? this.#send(request) : request());

  async #send<Result>(request: () => Promise<Result>): Promise<Result> {
    let lacksToken = false;
    try {
      return await request();
    } catch (error) {
      if (!isUnauthenticated(error)) throw error;
      let denial = error;
      for (const caller of this.#callers) {
        try {
          return await caller.inContext(request);
        } catch (cause) {
          if (!isCallersFailure(cause)) throw cause;
          this.#callers.delete(caller);
          // A valid token that lacks a permission is the more useful error.
          if (isVaultError(cause, 'PERMISSION_DENIED') && !isInvalidTokenError(cause)) denial = cause;
        }
      }
      lacksToken = true;
      throw denial;
    } finally {
      this.#lacksToken = lacksToken;
    }
  }
}

/** A gateway's credential from a `headers` function can end with a job too. */
function isUnauthenticated(error: unknown): boolean {
  return isInvalidTokenError(error) || isUnauthorizedAtGateway(error);
}

/** Outside of a job, the function that supplies the token may throw. */
function isCallersFailure(error: unknown): boolean {
  return !isVaultError(error) || error.code === 'PERMISSION_DENIED' || isUnauthenticated(error);
}
