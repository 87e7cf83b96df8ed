import type { Clock } from '../../core/clock.ts';
import { ElapsedTime } from '../../renewal/elapsed-time.ts';
import { passwordDelayMs } from '../../renewal/wrong-password.ts';

/** What the renewals of a session's token show about its LDAP or RADIUS directory. */
export interface DirectoryStatus {
  /** Whether the directory has accepted the password again since the last login. */
  readonly hasRecovered: boolean;
  /** For how much longer renewals probe the directory. */
  readonly probedForMs: number;
}

/**
 * Decides when to resend a password that has worked and is now rejected. Nothing tells a changed password from
 * an outage of the directory, so the attempts must be too rare to lock the account.
 */
export class PasswordRetry {
  readonly #time: ElapsedTime;
  #dueMs = 0;
  #rejections = 0;

  constructor(clock: Clock) {
    this.#time = new ElapsedTime(clock);
  }

  /** Returns the time until the password is resent, or 0 if that is due. */
  leftMs(directory: DirectoryStatus | undefined): number {
    return Math.max(0, this.#dueMs - this.#time.nowMs(), directory?.probedForMs ?? 0);
  }

  /** Call this after each rejection. */
  postpone(): void {
    this.#dueMs = this.#time.nowMs() + passwordDelayMs(++this.#rejections);
  }
}

export function retryAdvice(leftMs: number): string {
  return `the password has worked before, so either it has changed or the directory is down; it is sent again in ${Math.ceil(leftMs / 60_000)} min`;
}
