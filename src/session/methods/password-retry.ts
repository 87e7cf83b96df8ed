import type { Clock } from '../../core/clock.ts';
import { ElapsedTime } from '../../renewal/elapsed-time.ts';

/** By default, a server forgets a user's failed logins after 15 minutes without one. */
const delayMs = 960_000;

/**
 * Decides when to resend a password that has worked and is now rejected. Nothing tells a changed password from
 * an outage of the directory, so the attempts must be too rare to lock the account.
 */
export class PasswordRetry {
  readonly #time: ElapsedTime;
  #dueMs = 0;

  constructor(clock: Clock) {
    this.#time = new ElapsedTime(clock);
  }

  get isDue(): boolean {
    return this.#time.nowMs() >= this.#dueMs;
  }

  get advice(): string {
    const minutes = Math.ceil((this.#dueMs - this.#time.nowMs()) / 60_000);
    return `the password has worked before, so either it has changed or the directory is down; it is sent again in ${minutes} min`;
  }

  /** Call this after each rejection. */
  postpone(): void {
    this.#dueMs = this.#time.nowMs() + delayMs;
  }
}
