import type { Clock } from './clock.ts';
import { VaultError } from './errors.ts';
import { runAtMost, sleep } from './wait.ts';

export interface PollOptions<Seen> {
  readonly clock: Clock;
  readonly where: string;
  /** The overall timeout. With 0, there is exactly one poll, however long it takes. */
  readonly timeoutMs: number;
  /** The delay between two polls. */
  readonly intervalMs: number;
  /**
   * The timeout for a single poll. A poll that takes longer is abandoned and the next one begins, so set this
   * only for polls that change nothing. Default: the rest of `timeoutMs`.
   */
  readonly lookMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the result of each poll that `done` did not accept. */
  readonly onLook?: (seen: Seen) => void;
  /** Describes what is still missing, for the error message. */
  readonly missing: (seen: Seen | undefined) => string;
}

/** A poll gets at least this much time, even if it begins just before the deadline. */
const leastLookMs = 2000;

/**
 * Calls `poll` repeatedly until `done` accepts its result, and returns that result. An error from `poll` ends
 * the wait, so it must return instead of throwing if a later poll may succeed. Each poll receives its timeout
 * in milliseconds, and a signal that is aborted when it times out or the caller aborts.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` with what is missing, or `ABORTED`.
 */
export async function pollUntil<Seen>(
  look: (signal: AbortSignal, limitMs: number) => Promise<Seen>,
  done: (seen: Seen) => boolean,
  options: PollOptions<Seen>,
): Promise<Seen> {
  const { clock, where, timeoutMs, intervalMs, signal, onLook, missing } = options;
  const { lookMs = Number.POSITIVE_INFINITY } = options;
  const endsMs = clock.monotonicMs() + timeoutMs;
  let last: Seen | undefined;
  for (;;) {
    const leftMs = Math.max(endsMs - clock.monotonicMs(), leastLookMs);
    const limitMs = timeoutMs > 0 ? Math.min(leftMs, lookMs) : lookMs;
    // This timeout runs on the system clock, as do the timeouts of the requests that a poll sends.
    const looked = await runAtMost(limitMs, during => look(during, limitMs), { signal, where });
    if (looked !== undefined) {
      last = looked.value;
      if (done(last)) return last;
      onLook?.(last);
    }
    // A timer can fire slightly before the clock reaches the deadline, so a poll that used up all the
    // remaining time counts as the last one.
    const spent = looked === undefined && limitMs >= leftMs;
    if (spent || clock.monotonicMs() >= endsMs) {
      const hung = looked === undefined ? `; the last status check timed out after ${seconds(limitMs)}` : '';
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: not reached within ${seconds(timeoutMs)}: ${missing(last)}${hung}`,
      );
    }
    await sleep(clock, intervalMs, { signal, where });
  }
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
