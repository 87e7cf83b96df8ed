import { never } from '../../renewal/state.ts';

/** The server rounds `ttl` to seconds. */
const roundingMs = 500;
/** Servers look for due rotations every 5 s, which takes up to four polls at this interval. */
const minPollMs = 1500;
const maxPollMs = 60_000;
/** The interval for an engine that does not say when it rotates. */
const blindPollMs = 300_000;
const maxRetryMs = 20_000;
const firstCheckGapMs = 250;
const maxCheckGapMs = 5000;

/**
 * Decides when a static role is read. A poll follows the rotations. A check is a read that the consumer has
 * requested, and checks back off, so that a wrong setting cannot flood the server.
 */
export class StaticSchedule {
  /** When the next rotation is due, or since when it is overdue. */
  dueMs: number = never;
  pollMs: number = never;
  /** The earliest time for the next check. */
  checkMs: number = -never;
  /** The number of checks in close succession that have found no new password. */
  #checks = 0;
  #failures = 0;

  /** Plans the next poll after a response, by which the rotation is due in `leftMs`. */
  responded(nowMs: number, leftMs: number | undefined): void {
    this.#failures = 0;
    if (leftMs === undefined) {
      this.dueMs = never;
      this.pollMs = nowMs + blindPollMs;
    } else if (leftMs > 0) {
      this.dueMs = nowMs + leftMs;
      this.pollMs = this.dueMs + roundingMs;
    } else {
      // A rotation stays overdue for as long as the server cannot reach the database.
      this.dueMs = Math.min(this.dueMs, nowMs);
      this.pollMs = nowMs + Math.min(Math.max((nowMs - this.dueMs) / 2, minPollMs), maxPollMs);
    }
  }

  failed(nowMs: number, jitter: number): void {
    this.pollMs = nowMs + Math.min(1000 * 2 ** this.#failures++, maxRetryMs) * (1 - jitter / 2);
  }

  /** Counts a check that began at `sinceMs`, and delays the next one. */
  checked(sinceMs: number, nowMs: number): void {
    if (sinceMs - this.checkMs > maxCheckGapMs) this.#checks = 0;
    this.checkMs = nowMs + Math.min(firstCheckGapMs * 3 ** this.#checks++, maxCheckGapMs);
  }
}
