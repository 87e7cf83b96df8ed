import type { Clock } from '../../core/clock.ts';
import { isVaultError, type VaultErrorCode } from '../../core/errors.ts';

const outageCodes: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'NETWORK',
  'TIMEOUT',
  'SEALED',
  'NAMESPACE_SEALED',
  'NO_ACTIVE_NODE',
  'SERVER_ERROR',
  'RATE_LIMITED',
  'STALE_INDEX',
  'PROTOCOL',
  'REDIRECT_REFUSED',
  'SESSION_EXPIRED',
  'LOGIN_FAILED', // perhaps a lockout, which others may have caused
]);

/** Whether the server could not answer. "Denied" and "not found" are answers. */
export function isOutage(error: unknown): error is { readonly code: VaultErrorCode } {
  return isVaultError(error) && outageCodes.has(error.code);
}

/** The longest that a read with a fallback waits for the server. */
export const patienceMs = 1500;
/** A failure that takes this long delays readers. */
const noticeableMs = 200;
/** After this long without a request, nobody knows whether an outage lasts. */
const rememberMs = 30_000;

/** Decides how long a read with a fallback waits: a moment at first, and not at all until the server answers again. */
export class Outage {
  readonly #clock: Clock;
  #untilMs = Number.NEGATIVE_INFINITY;
  #answeredMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns how much longer to wait for a request that began at `startedMs`. */
  waitMs(startedMs: number): number {
    const nowMs = this.#clock.monotonicMs();
    return nowMs < this.#untilMs ? 0 : startedMs + patienceMs - nowMs;
  }

  /** Call this when a request has taken too long. It shows no outage if another has been answered since. */
  overdue(startedMs: number): void {
    if (this.#answeredMs < startedMs + patienceMs) this.#untilMs = this.#clock.monotonicMs() + rememberMs;
  }

  /** Call this when a request has ended. A quick failure, as of a sealed server, is no reason to stop waiting. */
  ended(startedMs: number, error?: unknown): void {
    if (!isOutage(error)) this.#answeredMs = this.#clock.monotonicMs();
    const tookMs = this.#clock.monotonicMs() - startedMs;
    if (isOutage(error) && tookMs >= noticeableMs) this.overdue(startedMs);
    else this.#untilMs = Number.NEGATIVE_INFINITY;
  }
}
