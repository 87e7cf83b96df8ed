import { captureContext } from '#platform';
import type { Clock } from '../core/clock.ts';
import { isVaultError } from '../core/errors.ts';
import { isUnauthorizedAtGateway } from '../http/errors/intermediary.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';

export type InContext = <Result>(work: () => Result) => Result;

interface Caller {
  readonly inContext: InContext;
}

/** Runs a request as the creator of a handle, or else as one of its callers, whose context it then receives. */
export type Send = <Result>(request: (asCaller?: InContext) => Promise<Result>) => Promise<Result>;

/** How long `ready` waits for a request with its caller's token, if it could return the last credentials instead. */
export const fallbackPatienceMs = 2000;

/** After this time, which is also the default timeout of `ready`, the retries of a `reissue` are background work. */
const reissueOfferMs = 30_000;
const maxReissueOffers = 16;

/** Callers may all have the same invalid token. After some denials in a row, they cause one attempt a second. */
const freeDenials = 3;
const deniedGapMs = 1000;

/**
 * A handle sends its requests in the async context of its creator, whose token may end with a job. A request that
 * calls on the handle are waiting for is then sent again in the context of those calls.
 */
export class CallerFallback {
  readonly #isEnabled: boolean;
  readonly #callers = new Set<Caller>();
  readonly #clock: Clock;
  readonly #reissues: (() => void)[] = [];
  #lacksToken = false;
  #denials = 0;
  #deniedMs = 0;

  constructor(client: { readonly clock: Clock; readonly hasCallerTokens?: boolean }) {
    this.#clock = client.clock;
    this.#isEnabled = client.hasCallerTokens === true;
  }

  /** Whether the last request found no valid token, and a caller's should be tried now. */
  get mayHelp(): boolean {
    if (!this.#lacksToken || this.#callers.size === 0) return false;
    return this.#denials <= freeDenials || this.#clock.monotonicMs() >= this.#deniedMs + deniedGapMs;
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

  /** Offers that token until `endReissues`, because `reissue` returns before its requests are sent. */
  beginReissue(): void {
    if (!this.#isEnabled) return;
    const withdraw = this.offer();
    const cancel = this.#clock.schedule(reissueOfferMs, withdraw);
    this.#reissues.push(() => {
      cancel();
      withdraw();
    });
    if (this.#reissues.length > maxReissueOffers) this.#reissues.shift()?.();
  }

  endReissues(): void {
    for (const end of this.#reissues.splice(0)) end();
  }

  /** Call this in the creator's async context. */
  readonly send: Send = request => (this.#isEnabled ? this.#send(request) : request());

  async #send<Result>(request: (asCaller?: InContext) => Promise<Result>): Promise<Result> {
    let lacksToken = false;
    try {
      return await request();
    } catch (error) {
      if (!isUnauthenticated(error)) throw error;
      let denial = error;
      for (const caller of [...this.#callers]) {
        if (!this.#callers.has(caller)) continue;
        try {
          return await caller.inContext(() => request(caller.inContext));
        } catch (cause) {
          if (!isCallersFailure(cause)) throw cause;
          this.#callers.delete(caller);
          this.#denials++;
          this.#deniedMs = this.#clock.monotonicMs();
          // A valid token that lacks a permission is the more useful error.
          if (isVaultError(cause, 'PERMISSION_DENIED') && !isInvalidTokenError(cause)) denial = cause;
        }
      }
      lacksToken = true;
      throw denial;
    } finally {
      this.#lacksToken = lacksToken;
      if (!lacksToken) this.#denials = 0;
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
