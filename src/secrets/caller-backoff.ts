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

/** What the headers of a caller say about its chances. */
export interface CallerHeaders {
  readonly skipsBackoff: boolean;
  readonly credential?: string | undefined;
}

const freeDenials = 3;
const minDelayMs = 1000;
const maxDelayMs = 60_000;

/** These differ between callers that have the same credential. Any other header may be a credential. */
const tracingHeader = /trace|baggage|span|^(?:x-)?b3|^x-datadog|(?:request|correlation)-?id/i;
const credentialHeader = /auth|token|key|secret/i;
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
  readonly #deniedHeaders = new Set<string>();
  #denials = 0;
  #deniedMs = 0;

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

  /** Whether only a caller with untried headers may cause a request now. */
  get dependsOnHeaders(): boolean {
    const { clock, headersFunction } = this.#client;
    return headersFunction !== undefined && !this.isDue && clock.monotonicMs() >= this.#deniedMs + minDelayMs;
  }

  /** Compares the headers of the current async context with those that were denied. Slow ones count as untried. */
  async compareHeaders(): Promise<CallerHeaders> {
    const { clock, headersFunction } = this.#client;
    const found = await waitAtMost(headersTimeoutMs, credentialOf(headersFunction), { clock });
    if (found === undefined) return { skipsBackoff: true };
    const credential = found.value;
    return { credential, skipsBackoff: credential !== undefined && !this.#deniedHeaders.has(credential) };
  }

  callerDenied({ credential }: CallerHeaders): void {
    if (this.#deniedHeaders.size >= maxHeaderSets) this.#deniedHeaders.clear();
    if (credential !== undefined) this.#deniedHeaders.add(credential);
    this.#denials++;
    this.#deniedMs = this.#client.clock.monotonicMs();
  }

  reset(): void {
    this.denial = undefined;
    this.#denials = 0;
    this.#deniedHeaders.clear();
  }

  #delayMs(): number {
    const { tokenSource } = this.#client;
    // Tokens are not compared, because an authority may issue or spend one for each call.
    if (tokenSource === 'caller') return minDelayMs;
    if (tokenSource === 'client' && isInvalidTokenError(this.denial)) return maxDelayMs;
    // A gateway may recover at any time, which matters more as the credentials near their end.
    return Math.min(Math.max(this.#leftMs() / 4, minDelayMs), maxDelayMs);
  }
}

/** Returns the headers that may identify a caller, or `undefined` if the function throws, as it may outside of a job. */
async function credentialOf(headersFunction: HeadersFunction | undefined): Promise<string | undefined> {
  try {
    const headers = readHeaders((await headersFunction?.()) ?? {});
    return JSON.stringify(
      Object.entries(headers).filter(([name]) => credentialHeader.test(name) || !tracingHeader.test(name)),
    );
  } catch {
    return undefined;
  }
}
