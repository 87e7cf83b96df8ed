import { captureContext } from '#platform';
import { isVaultError } from '../core/errors.ts';
import { isUnauthorizedAtGateway } from '../http/errors/intermediary.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';
import { CallerBackoff } from './caller-backoff.ts';
import { type CallersClient, currentCredential } from './caller-credential.ts';

export type InContext = <Result>(work: () => Result) => Result;

interface Caller {
  readonly inContext: InContext;
  skipsBackoff: boolean;
}

/** Runs a request as the creator of a handle, or else as one of its callers, whose context it then receives. */
export type Send = <Result>(request: (asCaller?: InContext) => Promise<Result>) => Promise<Result>;

/** How long `ready` waits for a request with its caller's token, if it could return the last credentials instead. */
export const fallbackWaitMs = 2000;

/** After this time, which is also the default timeout of `ready`, the retries of a `reissue` are background work. */
const reissueOfferMs = 30_000;
const maxReissueOffers = 16;

/**
 * A handle sends its requests in the async context of its creator, whose token may end with a job. A request that
 * calls on the handle are waiting for is then sent again in the context of those calls.
 */
export class CallerFallback {
  readonly #isEnabled: boolean;
  readonly #callers = new Set<Caller>();
  readonly #client: CallersClient;
  readonly #reissues: (() => void)[] = [];
  readonly #backoff: CallerBackoff;

  /** @param leftMs - Returns for how long the handle can do without a caller's attempt. */
  constructor(client: CallersClient, leftMs: () => number = () => 0) {
    this.#client = client;
    this.#isEnabled = client.hasCallerTokens === true;
    this.#backoff = new CallerBackoff(client, leftMs);
  }

  /** Whether the last request found no valid token, and a caller's should be tried now. */
  get mayHelp(): boolean {
    if (this.#backoff.denial === undefined || this.#callers.size === 0) return false;
    return this.#backoff.isDue || [...this.#callers].some(caller => caller.skipsBackoff);
  }

  /** Offers the token of the current async context, until it is denied or the returned function is called. */
  offer(skipsBackoff = false): () => void {
    if (!this.#isEnabled) return () => {};
    const caller = { inContext: captureContext(), skipsBackoff };
    this.#callers.add(caller);
    return () => this.#callers.delete(caller);
  }

  /** Offers that token while `call` runs. */
  during<Result>(call: () => Promise<Result>): Promise<Result> {
    if (!this.#isEnabled) return call();
    const run = (skipsBackoff: boolean): Promise<Result> => {
      const withdraw = this.offer(skipsBackoff);
      return call().finally(withdraw);
    };
    return this.#backoff.needsNewCredential ? this.#backoff.hasNewCredential().then(run) : run(false);
  }

  /**
   * Offers that token until `endReissues`, because `reissue` returns before its requests are sent.
   *
   * @param onCompared - Called if `mayHelp` may have changed since this has returned.
   */
  beginReissue(onCompared: () => void): void {
    if (!this.#isEnabled) return;
    const caller: Caller = { inContext: captureContext(), skipsBackoff: false };
    this.#callers.add(caller);
    if (this.#backoff.needsNewCredential) {
      void this.#backoff.hasNewCredential().then(isNew => {
        caller.skipsBackoff = isNew;
        onCompared();
      });
    }
    const withdraw = (): void => void this.#callers.delete(caller);
    const cancel = this.#client.clock.schedule(reissueOfferMs, withdraw);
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
    let creatorsDenial: unknown;
    try {
      return await request();
    } catch (error) {
      if (!isUnauthenticated(error)) throw error;
      let denial = error;
      const credentialOf = (): Promise<string | undefined> => currentCredential(this.#client);
      const creators = this.#callers.size > 0 ? await credentialOf() : undefined;
      for (const caller of [...this.#callers]) {
        if (!this.#callers.has(caller)) continue;
        const credential = creators === undefined ? undefined : await caller.inContext(credentialOf);
        if (!this.#callers.has(caller)) continue;
        const isRepeat =
          credential !== undefined && credential === creators && isUnauthorizedAtGateway(error);
        try {
          if (!isRepeat) return await caller.inContext(() => request(caller.inContext));
        } catch (cause) {
          if (!isCallersFailure(cause)) throw cause;
          // A valid token that lacks a permission is the more useful error.
          if (isVaultError(cause, 'PERMISSION_DENIED') && !isInvalidTokenError(cause)) denial = cause;
        }
        this.#callers.delete(caller);
        this.#backoff.callerDenied(credential);
      }
      creatorsDenial = error;
      throw denial;
    } finally {
      if (creatorsDenial === undefined) this.#backoff.reset();
      else this.#backoff.denial = creatorsDenial;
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
