import type { Clock } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { explainAbort } from '../../core/poll.ts';
import { timeoutClockOf } from '../../core/timeout-clock.ts';
import { waitAtMost } from '../../core/wait.ts';

/** The callers of `ready` that are waiting for credentials. */
export class ReadyWaiters {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #lastFailure: () => unknown;
  readonly #wakes = new Set<() => void>();

  /** @param lastFailure - Returns why there are no credentials, for the errors of a wait. */
  constructor(name: string, clock: Clock, lastFailure: () => unknown) {
    this.#name = name;
    this.#clock = clock;
    this.#lastFailure = lastFailure;
  }

  get size(): number {
    return this.#wakes.size;
  }

  wake(): void {
    for (const wake of this.#wakes) wake();
  }

  /** Waits for `wake`, but for no more than a second. Returns the time that counts toward a timeout. */
  async wait(limitMs: number, signal: AbortSignal | undefined): Promise<number> {
    const clock = timeoutClockOf(this.#clock);
    // The wait is split into short slices, so that a process freeze does not use up the timeout.
    const sliceMs = Math.min(limitMs, 1000);
    const fromMs = clock.monotonicMs();
    let wake = (): void => {};
    const changed = new Promise<void>(resolve => {
      wake = resolve;
    });
    this.#wakes.add(wake);
    try {
      await waitAtMost(sliceMs, changed, { clock, signal, where: this.#name });
    } catch (error) {
      throw explainAbort(error, this.#lastFailure());
    } finally {
      this.#wakes.delete(wake);
    }
    return Math.min(sliceMs, clock.monotonicMs() - fromMs);
  }

  timeoutError(timeoutMs: number): VaultError {
    const cause = this.#lastFailure();
    const why = isVaultError(cause) ? `: ${cause.message}` : '';
    const message = `${this.#name}: no working credentials within ${timeoutMs} ms, still trying${why}`;
    return new VaultError('TIMEOUT', message, { cause, retryable: true });
  }

  closedError(): VaultError {
    return new VaultError('SESSION_CLOSED', `${this.#name}: closed or revoked; issue a new lease`);
  }
}
