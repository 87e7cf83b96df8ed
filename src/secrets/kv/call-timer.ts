import type { Clock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { sleep } from '../../core/wait.ts';
import type { Requester } from '../../routes.ts';

/** The clocks of two nodes of one cluster are assumed to differ by less than this. */
const nodeSkewMs = 1000;

/**
 * How long before a full second the server's clock is read. The second margin allows for a slow connection.
 */
const marginsMs = [50, 300];

/**
 * Determines whether a server timestamp is before the start of a call, even if the client's clock is wrong.
 */
export class CallTimer {
  readonly #requester: Requester;
  readonly #clock: Clock;
  readonly #signal: AbortSignal | undefined;
  readonly #startMs: number;
  readonly #monotonicStartMs: number;

  /** Records the present moment as the start of the call. */
  constructor(requester: Requester, clock: Clock, signal: AbortSignal | undefined) {
    this.#requester = requester;
    this.#clock = clock;
    this.#signal = signal;
    this.#startMs = clock.nowMs();
    this.#monotonicStartMs = clock.monotonicMs();
  }

  /** Returns whether `time` is before the call, and false if in doubt. This is cheaper than {@link ageOf}. */
  async isOlder(time: string, date: string | undefined): Promise<boolean> {
    const timeMs = Date.parse(time);
    if (!(this.#latestMs(timeMs) < (parseDate(date) ?? this.#clock.nowMs() - nodeSkewMs))) return false;
    // The `Date` header may come from a gateway whose clock is ahead.
    return timeMs < this.#startMs || (await this.ageOf(time, date)) === 'before-call';
  }

  /**
   * Classifies `time` relative to the start of the call. The result is `unknown` if it is so shortly before
   * the call that clock skew between nodes could explain it, or if no server reports its time.
   */
  async ageOf(time: string, date: string | undefined): Promise<'before-call' | 'during-call' | 'unknown'> {
    const timeMs = Date.parse(time);
    const dateMs = parseDate(date);
    // Without a timestamp, which every server sends, there is nothing to measure.
    if (Number.isNaN(timeMs)) return 'during-call';

    const leadByDateMs = dateMs === undefined ? undefined : dateMs - this.#latestMs(timeMs);
    const bothClocksSayBefore = timeMs < this.#startMs - nodeSkewMs && (leadByDateMs ?? 0) > nodeSkewMs;
    const leadMs = bothClocksSayBefore ? leadByDateMs : ((await this.#measureLeadMs(timeMs)) ?? leadByDateMs);
    // If a gateway hides the server's time, the client's own clock is the only evidence.
    if (leadMs === undefined) return this.#fitsOurClock(timeMs) ? 'during-call' : 'unknown';
    return leadMs > nodeSkewMs ? 'before-call' : leadMs > 0 ? 'unknown' : 'during-call';
  }

  /**
   * Returns a lower bound for how long before the call `timeMs` lies, using only the server's clock.
   *
   * Servers report their time in whole seconds. This therefore reads it just before the next second would
   * begin if `timeMs` were the start of the call. If that second has already begun, `timeMs` is older.
   */
  async #measureLeadMs(timeMs: number): Promise<number | undefined> {
    const sentMs = this.#clock.monotonicMs();
    let leadMs = await this.#readLeadMs(timeMs);
    // A clock that stood still during a request is frozen by a test, so a wait would never end.
    if (this.#clock.monotonicMs() === sentMs && this.#fitsOurClock(timeMs)) return leadMs;
    for (const marginMs of marginsMs) {
      if (leadMs === undefined || leadMs > nodeSkewMs) break;
      const secondMs = Math.ceil((this.#latestMs(timeMs) + marginMs) / 1000) * 1000;
      await sleep(this.#clock, secondMs - marginMs - this.#latestMs(timeMs), { signal: this.#signal });
      leadMs = Math.max(leadMs, (await this.#readLeadMs(timeMs)) ?? leadMs);
      if (this.#latestMs(timeMs) < secondMs) break;
    }
    return leadMs;
  }

  /**
   * Reads the time from `sys/health`, because the `Date` header may come from a gateway with its own clock.
   */
  async #readLeadMs(timeMs: number): Promise<number | undefined> {
    try {
      const { body } = await this.#requester.send({
        route: 'GET /sys/health',
        authority: { current: () => undefined },
        accept: () => true,
        repeat: 'never',
        timeoutMs: 2000,
        signal: this.#signal,
      });
      const seconds: unknown = propertiesOf(body).server_time_utc;
      return typeof seconds === 'number' ? seconds * 1000 - this.#latestMs(timeMs) : undefined;
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'INVALID_INPUT') throw error;
      return undefined;
    }
  }

  #fitsOurClock(timeMs: number): boolean {
    return timeMs >= this.#startMs && timeMs <= this.#clock.nowMs();
  }

  /** Returns the latest time that the server's clock can show now, unless `timeMs` is before the call. */
  #latestMs(timeMs: number): number {
    return timeMs + this.#elapsedMs();
  }

  /** Uses both clocks: the monotonic one stops during a suspend, and the wall clock may be set back. */
  #elapsedMs(): number {
    const clock = this.#clock;
    return Math.max(clock.monotonicMs() - this.#monotonicStartMs, clock.nowMs() - this.#startMs);
  }
}

function parseDate(date: string | undefined): number | undefined {
  return Date.parse(date ?? '') || undefined;
}
