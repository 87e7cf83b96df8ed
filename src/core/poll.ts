import type { Clock } from './clock.ts';
import { VaultError } from './errors.ts';
import { runAtMost, sleep } from './wait.ts';

export interface PollOptions<State> {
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
  readonly pollTimeoutMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the result of each poll that `done` did not accept. */
  readonly onPoll?: (state: State) => void;
  /** Describes what is still missing, for the error message. */
  readonly missing: (state: State | undefined) => string;
}

/** A poll gets at least this much time, even if it begins just before the deadline. */
const minPollTimeoutMs = 2000;

/**
 * Calls `poll` repeatedly until `done` accepts its result, and returns that result. An error from `poll` ends
 * the wait, so it must return instead of throwing if a later poll may succeed. Each poll receives its timeout
 * in milliseconds, and a signal that is aborted when it times out or the caller aborts.
 *
 * @throws {@link VaultError} `NOT_CONVERGED` with what is missing, or `ABORTED`.
 */
export async function pollUntil<State>(
  poll: (signal: AbortSignal, limitMs: number) => Promise<State>,
  done: (state: State) => boolean,
  options: PollOptions<State>,
): Promise<State> {
  const { clock, where, timeoutMs, intervalMs, signal, onPoll, missing } = options;
  const { pollTimeoutMs = Number.POSITIVE_INFINITY } = options;
  const deadlineMs = clock.monotonicMs() + timeoutMs;
  let last: State | undefined;
  for (;;) {
    const remainingMs = Math.max(deadlineMs - clock.monotonicMs(), minPollTimeoutMs);
    const limitMs = timeoutMs > 0 ? Math.min(remainingMs, pollTimeoutMs) : pollTimeoutMs;
    // This timeout runs on the system clock, as do the timeouts of the requests that a poll sends.
    const result = await runAtMost(limitMs, pollSignal => poll(pollSignal, limitMs), { signal, where });
    if (result !== undefined) {
      last = result.value;
      if (done(last)) return last;
      onPoll?.(last);
    }
    // A timer can fire slightly before the clock reaches the deadline, so a poll that used up all the
    // remaining time counts as the last one.
    const isOutOfTime = result === undefined && limitMs >= remainingMs;
    if (isOutOfTime || clock.monotonicMs() >= deadlineMs) {
      const timeoutNote =
        result === undefined ? `; the last status check timed out after ${seconds(limitMs)}` : '';
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: not reached within ${seconds(timeoutMs)}: ${missing(last)}${timeoutNote}`,
      );
    }
    await sleep(clock, intervalMs, { signal, where });
  }
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
