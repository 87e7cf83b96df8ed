export interface RenewalConfig {
  /** From 0 up to 1: spreads processes, so that they do not renew at the same moment. */
  readonly phase: number;
  /** The lifetime to ask for at a renewal. Without it, the server decides. */
  readonly incrementMs: number | undefined;
  /** The longest delay after a first failure. It doubles with each further one; the delay is random below it. */
  readonly baseDelayMs: number;
  /** The longest delay after any number of failures. */
  readonly maxDelayMs: number;
  /** The same while requests wait for a token. */
  readonly maxDelayWantedMs: number;
  /** The first delay after a login that was denied, perhaps by a lockout. */
  readonly deniedMinMs: number;
  /** The longest delay after such logins. */
  readonly deniedMaxMs: number;
  /** The longest time for one login, renewal or lookup. */
  readonly operationMs: number;
  /** Replaces `operationMs` for logins. */
  readonly loginMs?: number | undefined;
}
