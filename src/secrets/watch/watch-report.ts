import type { Clock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { EventFeed } from '../../core/event-feed.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { printWarning } from '../../core/warn.ts';
import type { PollOptions, SecretWatchEvent, UntimedWatchEvent, WatchHealth } from './watch-types.ts';

/** Reports what happens in a watch: as events, to `onError`, and as its health. */
export class WatchReport {
  readonly feed: EventFeed<SecretWatchEvent> = new EventFeed();
  readonly #where: string;
  readonly #clock: Clock;
  readonly #options: PollOptions;
  /** What is currently failing, with the warning that was printed for it. */
  readonly #failing = new Map<'check' | 'listener', string | undefined>();
  #checkedMs = 0;

  constructor(where: string, clock: Clock, options: PollOptions) {
    this.#where = where;
    this.#clock = clock;
    this.#options = options;
    if (options.onEvent) this.feed.listen(options.onEvent);
  }

  health(closed: boolean): WatchHealth {
    const state = this.#failing.size > 0 ? 'degraded' : 'fresh';
    return { ready: !closed, state: closed ? 'closed' : state, checkedAt: new Date(this.#checkedMs) };
  }

  emit(event: UntimedWatchEvent): void {
    this.feed.publish({ ...event, at: new Date(this.#clock.nowMs()) });
  }

  checked(atMs: number): void {
    this.#checkedMs = atMs;
    this.#failing.delete('check');
  }

  checkFailed(error: unknown): void {
    if (!this.#failing.has('check')) this.#failing.set('check', undefined);
    const code = isVaultError(error) ? error.code : undefined;
    this.emit({ type: 'check-failed', code, message: messageOf(error) });
  }

  /** Reports a failed background poll, whose error no caller receives. It is called after `checkFailed`. */
  pollFailed(error: unknown): void {
    this.#inBackground('check', error, `keeps its last value: ${messageOf(error)}`);
  }

  /** Reports that the first value is the fallback, which the server has not confirmed. */
  fellBack(outage: unknown): void {
    this.#checkedMs = 0;
    this.checkFailed(outage);
    this.#inBackground('check', outage, `starts with its fallback: ${messageOf(outage)}`);
  }

  fallbackFailed(error: unknown): void {
    this.checkFailed(error);
    this.#inBackground('check', error, `cannot use its fallback: ${messageOf(error)}`);
  }

  delivered(): void {
    this.#failing.delete('listener');
  }

  listenerFailed(error: unknown): void {
    this.#inBackground('listener', error, 'called onChange, which failed; pass onError to get the error');
    this.emit({ type: 'listener-failed' });
  }

  #inBackground(what: 'check' | 'listener', error: unknown, warning: string): void {
    const { onError, onEvent } = this.#options;
    if (!onError && !onEvent && this.#failing.get(what) !== warning)
      printWarning(`${this.#where} ${warning}`);
    this.#failing.set(what, warning);
    notify(onError, error);
  }
}
