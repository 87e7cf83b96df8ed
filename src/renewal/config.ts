export interface RenewalConfig {
  /** A number from 0 up to 1 that shifts the renewal time, so that processes do not all renew at once. */
  readonly phase: number;
  /** The fraction of the TTL after which to renew, before `phase` shifts it. Default two thirds. */
  readonly renewalFraction?: number | undefined;
  /** The TTL to request at a renewal. Without it, the server decides. */
  readonly incrementMs: number | undefined;
  /**
   * The backoff limit after the first failure. It doubles with each failure, and the delay is random below
   * it.
   */
  readonly baseDelayMs: number;
  /** The backoff limit after any number of failures. */
  readonly maxDelayMs: number;
  /** The backoff limit while requests are waiting for a token. */
  readonly maxDelayWantedMs: number;
  /** The first delay after a login that was denied, perhaps by a lockout. */
  readonly deniedMinMs: number;
  /** The maximum delay after denied logins. */
  readonly deniedMaxMs: number;
  /** The timeout of one login, renewal or lookup. */
  readonly operationMs: number;
  /** Replaces `operationMs` for logins. */
  readonly loginMs?: number | undefined;
}
