import type { Clock } from '../core/clock.ts';
import { waitAtMost } from '../core/wait.ts';
import { type HeadersFunction, readHeaders } from '../http/request/dynamic-headers.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';

export interface CallersClient {
  readonly clock: Clock;
  readonly hasCallerTokens?: boolean;
  readonly tokenSource?: 'client' | 'caller' | undefined;
  readonly headersFunction?: HeadersFunction | undefined;
}

const freeDenials = 3;
const minDelayMs = 1000;
const maxDelayMs = 60_000;

/** Headers with a request ID always look new, so only this many sets of headers skip the backoff. */
const maxHeaderSets = 8;
const headersTimeoutMs = 100;

/**
 * Decides when a call on a handle may cause another request, while the handle's own requests are denied. Callers may
 * all have the same invalid credential, or the next one may have a valid one.
 */
export class CallerBackoff {
  /** Why the creator's last request was denied. */
  denial: unknown;
  readonly #client: CallersClient;
  readonly #leftMs: () => number;
  readonly #seenHeaders = new Set<string>();
  #denials = 0;
  #deniedMs = 0;
  #comparedMs = Number.NEGATIVE_INFINITY;

  /** @param leftMs - Returns for how long the handle's last credentials are expected to work. */
  constructor(client: CallersClient, leftMs: () => number) {
    this.#client = client;
    this.#leftMs = leftMs;
  }

  get isDue(): boolean {
    return (
      this.#denials <= freeDenials || this.#client.clock.monotonicMs() >= this.#deniedMs + this.#delayMs()
    );
  }

  /** Whether {@link hasNewHeaders} may be called. It runs the user's function, so that is once a second at most. */
  get mayCompare(): boolean {
    const { clock, headersFunction } = this.#client;
    if (this.isDue || headersFunction === undefined || this.#seenHeaders.size >= maxHeaderSets) return false;
    return clock.monotonicMs() >= Math.max(this.#deniedMs, this.#comparedMs) + minDelayMs;
  }

  /** Returns whether the current async context has other headers than the callers before it. */
  async hasNewHeaders(): Promise<boolean> {
    const { clock, headersFunction } = this.#client;
    this.#comparedMs = clock.monotonicMs();
    const read = async (): Promise<string> => JSON.stringify(readHeaders((await headersFunction?.()) ?? {}));
    // Outside of a job, the function may throw.
    const headers = await waitAtMost(headersTimeoutMs, read(), { clock }).catch(() => undefined);
    if (headers === undefined || this.#seenHeaders.has(headers.value)) return false;
    this.#seenHeaders.add(headers.value);
    return true;
  }

  callerDenied(): void {
    this.#denials++;
    this.#deniedMs = this.#client.clock.monotonicMs();
  }

  reset(): void {
    this.denial = undefined;
    this.#denials = 0;
    this.#seenHeaders.clear();
  }

  #delayMs(): number {
    const { tokenSource } = this.#client;
    if (tokenSource !== undefined && isInvalidTokenError(this.denial))
      return tokenSource === 'caller' ? minDelayMs : maxDelayMs;
    // A gateway may recover at any time, which matters more as the credentials near their end.
    return Math.min(Math.max(this.#leftMs() / 4, minDelayMs), maxDelayMs);
  }
}
