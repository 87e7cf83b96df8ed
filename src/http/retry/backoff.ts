import type { Random } from '../../core/clock.ts';

/** When and how often failed requests are retried. */
export interface RetryOptions {
  /**
   * The maximum number of attempts, including the first. 1 disables retries. Default: no limit within
   * `forMs`.
   */
  readonly attempts: number;
  /**
   * How long to keep retrying after the first failure, in milliseconds. This applies to requests that were
   * certainly not applied, and to reads that a gateway could not pass on to the server. Default 30,000,
   * which is longer than an election takes; no limit if `attempts` is set.
   *
   * There are at most three retries for a request that may have been applied, and for all requests of
   * `withNode`. Unless you set `forMs`, that limit also applies until a node has responded for the first
   * time, because the address may be wrong.
   */
  readonly forMs?: number | undefined;
  /**
   * The maximum delay before the first retry, in milliseconds. It doubles with each retry (exponential
   * backoff), and the actual delay is random between 0 and that value (jitter). Default 250.
   */
  readonly baseDelayMs: number;
  /**
   * The maximum delay between retries, in milliseconds, even if the server requests more with `Retry-After`.
   * Default 5,000. With `forMs`, the delay stays at or below four times `baseDelayMs` during an election.
   */
  readonly maxDelayMs: number;
}

/**
 * Returns the delay for exponential backoff with full jitter. It is at least the server's `Retry-After`, up
 * to `maxDelayMs`.
 */
export function retryDelayMs(
  attempt: number,
  options: RetryOptions,
  random: Random,
  retryAfterMs: number | undefined,
): number {
  const bound = Math.min(options.maxDelayMs, options.baseDelayMs * 2 ** (attempt - 1));
  return Math.max(Math.min(retryAfterMs ?? 0, options.maxDelayMs), random() * bound);
}

/** Converts a `Retry-After` header, which contains seconds or a date, to milliseconds. */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | undefined {
  if (value === undefined) return undefined;
  if (/^\d+$/.test(value)) return Number(value) * 1000;
  const at = Date.parse(value);
  return Number.isNaN(at) ? undefined : Math.max(0, at - nowMs);
}
