import type { Random } from '../../core/clock.ts';

/** When and how often failed requests are retried. */
export interface RetryOptions {
  /**
   * How many times a request is sent at most, including the first. 1 disables retries. Default: no limit within
   * `forMs`.
   */
  readonly attempts: number;
  /**
   * How many milliseconds after the first failure a request is retried that was certainly not carried out, or a read
   * that a proxy answered with 408, 502, 503 or 504. Default 30 000,
   * longer than an election takes; no limit if `attempts` is set.
   *
   * The limit is three retries for a request that may have been carried out, for all requests of `withNode`, and,
   * unless you set `forMs`, until a node has answered for the first time: the address may be wrong.
   */
  readonly forMs?: number | undefined;
  /**
   * Longest wait before the first retry, in milliseconds. It doubles with each retry. The actual wait is random
   * between 0 and this value. Default 250.
   */
  readonly baseDelayMs: number;
  /**
   * Longest wait between retries, also if the server asks for more with `Retry-After`. Default 5000. With `forMs`,
   * the wait stays at or below four times `baseDelayMs` during an election.
   */
  readonly maxDelayMs: number;
}

/** Returns a random wait up to the doubled limit, and at least what the server asked for. */
export function retryDelayMs(
  attempt: number,
  options: RetryOptions,
  random: Random,
  retryAfterMs: number | undefined,
): number {
  const bound = Math.min(options.maxDelayMs, options.baseDelayMs * 2 ** (attempt - 1));
  return Math.max(Math.min(retryAfterMs ?? 0, options.maxDelayMs), random() * bound);
}

/** Returns the milliseconds of a `Retry-After` header, which has seconds or a date. */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | undefined {
  if (value === undefined) return undefined;
  if (/^\d+$/.test(value)) return Number(value) * 1000;
  const at = Date.parse(value);
  return Number.isNaN(at) ? undefined : Math.max(0, at - nowMs);
}
