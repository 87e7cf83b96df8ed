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

/** These differ between callers that have the same credential. Any other header may be a credential. */
const tracingHeader = /trace|baggage|span|^(?:x-)?b3|^x-datadog|(?:request|correlation)-?id/i;
const maxHeaderSets = 100;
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

  /** Whether {@link hasNewHeaders} may be called. It runs the user's function, so it pauses after each miss. */
  get mayCompare(): boolean {
    const { clock, headersFunction } = this.#client;
    if (this.isDue || headersFunction === undefined) return false;
    return clock.monotonicMs() >= Math.max(this.#deniedMs, this.#comparedMs) + minDelayMs;
  }

  /** Returns whether the current async context may have a credential that no caller before it had. */
  async hasNewHeaders(): Promise<boolean> {
    const { clock, headersFunction } = this.#client;
    const found = await waitAtMost(headersTimeoutMs, credentialOf(headersFunction), { clock });
    if (found === undefined) return true;
    if (found.value === undefined || this.#seenHeaders.has(found.value)) {
      this.#comparedMs = clock.monotonicMs();
      return false;
    }
    if (this.#seenHeaders.size >= maxHeaderSets) this.#seenHeaders.clear();
    this.#seenHeaders.add(found.value);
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

/** Returns the headers that may identify a caller, or `undefined` if the function throws, as it may outside of a job. */
async function credentialOf(headersFunction: HeadersFunction | undefined): Promise<string | undefined> {
  try {
    const headers = readHeaders((await headersFunction?.()) ?? {});
    return JSON.stringify(Object.entries(headers).filter(([name]) => !tracingHeader.test(name)));
  } catch {
    return undefined;
  }
}
