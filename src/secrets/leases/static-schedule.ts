import { never } from '../../renewal/state.ts';
import type { Rotation } from './static-response.ts';

/** The server rounds `ttl` to seconds. */
const roundingMs = 500;
/** Servers look for due rotations every 5 s, which takes up to four polls at this interval. */
const minPollMs = 1500;
const maxPollMs = 60_000;
/** Nothing announces a manual rotation. This finds it within five minutes, including the read. */
const routinePollMs = 295_000;
/** By this time, a rotation that was due at the first read has normally happened. */
const firstFollowUpMs = 6000;
/** Scheduled times are at least a minute apart. */
const minJumpMs = 55_000;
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
  #cycle: string | undefined;
  /** When the next rotation is due, according to the last response. */
  #announcedMs: number = never;
  /** The time of the first response, if a rotation may have been overdue then. */
  #unsureSinceMs: number = -never;
  readonly #intervalMs: number | undefined;

  /** @param intervalMs - The time between routine reads, if the caller has chosen it. */
  constructor(intervalMs: number | undefined) {
    this.#intervalMs = intervalMs;
  }

  /** Whether the server has announced a rotation, and that is not due yet. */
  isBeforeRotation(nowMs: number): boolean {
    return nowMs < this.dueMs && this.dueMs !== never;
  }

  /** Plans the next poll after a response. */
  responded(nowMs: number, { leftMs, cycle, mayBeOverdue, mayRotateOnRead }: Rotation): void {
    const announcedMs = nowMs + leftMs;
    if (cycle !== this.#cycle) this.#unsureSinceMs = mayBeOverdue ? nowMs : -never;
    if (cycle === undefined || cycle !== this.#cycle) {
      this.dueMs = leftMs > 0 ? announcedMs : Math.min(this.dueMs, nowMs);
    } else {
      // At a scheduled time, `ttl` jumps to the next one, whether or not the password has changed.
      const hasJumped = announcedMs - this.#announcedMs > minJumpMs && this.#announcedMs < nowMs + minPollMs;
      this.dueMs = hasJumped ? Math.min(this.#announcedMs, nowMs) : Math.min(this.dueMs, announcedMs);
    }
    this.#failures = 0;
    this.#cycle = cycle;
    this.#announcedMs = announcedMs;
    // A rotation stays overdue for as long as the server cannot reach the database.
    const delayMs =
      this.dueMs <= nowMs
        ? Math.min(Math.max((nowMs - this.dueMs) / 2, minPollMs), maxPollMs)
        : this.#routineDelayMs(nowMs, mayRotateOnRead);
    this.pollMs = nowMs + Math.min(delayMs, leftMs > 0 ? leftMs + roundingMs : never);
  }

  #routineDelayMs(nowMs: number, mayRotateOnRead: boolean): number {
    const intervalMs = this.#intervalMs ?? (mayRotateOnRead ? never : routinePollMs);
    if (intervalMs === never) return never;
    return Math.min(Math.max(nowMs - this.#unsureSinceMs, firstFollowUpMs), intervalMs);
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
