import { isInvalidTokenError } from '../renewal/classify-failure.ts';
import { type CallersClient, currentCredential } from './caller-credential.ts';

const freeDenials = 3;
const minDelayMs = 1000;
const maxDelayMs = 60_000;
const maxCredentials = 100;

/**
 * Decides when a call on a handle may cause another request, while the handle's own requests are denied. Callers may
 * all have the same invalid credential, or the next one may have a valid one.
 */
export class CallerBackoff {
  /** Why the creator's last request was denied. */
  denial: unknown;
  readonly #client: CallersClient;
  readonly #leftMs: () => number;
  readonly #deniedCredentials = new Set<string>();
  #denials = 0;
  #deniedMs = 0;

  /** @param leftMs - Returns for how long the handle can do without a caller's attempt. */
  constructor(client: CallersClient, leftMs: () => number) {
    this.#client = client;
    this.#leftMs = leftMs;
  }

  get isDue(): boolean {
    return this.#denials <= freeDenials || this.#sinceDenialMs >= this.#delayMs;
  }

  /** Whether only a caller with an untried credential may cause a request now. */
  get needsNewCredential(): boolean {
    return !this.isDue && this.#sinceDenialMs >= minDelayMs;
  }

  /** Returns whether the current async context may have a credential that has not been denied. */
  async hasNewCredential(): Promise<boolean> {
    const credential = await currentCredential(this.#client);
    return credential === undefined || (credential !== '' && !this.#deniedCredentials.has(credential));
  }

  callerDenied(credential: string | undefined): void {
    if (this.#deniedCredentials.size >= maxCredentials) this.#deniedCredentials.clear();
    if (credential !== undefined) this.#deniedCredentials.add(credential);
    this.#denials++;
    this.#deniedMs = this.#client.clock.monotonicMs();
  }

  reset(): void {
    this.denial = undefined;
    this.#denials = 0;
    this.#deniedCredentials.clear();
  }

  get #sinceDenialMs(): number {
    return this.#client.clock.monotonicMs() - this.#deniedMs;
  }

  get #delayMs(): number {
    // If no credential could be compared, each caller may have another one.
    if (this.#deniedCredentials.size === 0) return minDelayMs;
    if (isInvalidTokenError(this.denial)) return maxDelayMs;
    // A gateway may recover at any time, which matters more as the credentials near their end.
    return Math.min(Math.max(this.#leftMs() / 4, minDelayMs), maxDelayMs);
  }
}
