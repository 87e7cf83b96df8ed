import type { Clock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { isLasting, kindOf } from '../../seal/watch/poll-failures.ts';
import { describeProblem, keyOf, severities } from './describe-problem.ts';
import type { OpenProblem, WatchEvent, WatchProblem } from './watch-event.ts';

/** A problem, with the error that shows it if there is one. */
export type FoundProblem = WatchProblem & { readonly cause?: unknown };

/** The leader and the problems of a cluster at one point in time. */
export interface Verdict {
  readonly clusterId: string | null;
  readonly leader: string | undefined;
  readonly problems: readonly FoundProblem[];
}

/** Turns verdicts into events: one when a problem begins, and one when it ends. */
export class ProblemLog {
  leaderChanges = 0;
  readonly #clock: Clock;
  readonly #open = new Map<string, { readonly event: OpenProblem; readonly beganMs: number }>();
  #leader: string | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Each problem once, with the cause that was reported last. */
  get open(): readonly OpenProblem[] {
    return [...new Map([...this.#open.values()].map(({ event }) => [keyOf(event), event])).values()];
  }

  /**
   * Returns `begin` events before `end` events, so that the cluster never appears healthy while one problem
   * turns into another.
   */
  record(at: string, { clusterId, leader, problems }: Verdict): readonly WatchEvent[] {
    const nowMs = this.#clock.monotonicMs();
    const head = { format: 1, at, clusterId } as const;
    const current = new Map(problems.map(problem => [idOf(problem), problem]));
    const openKeys = new Set(this.open.map(keyOf));
    const currentKeys = new Set(problems.map(keyOf));
    const events: WatchEvent[] = [];
    for (const [id, { cause, ...problem }] of current) {
      if (this.#open.has(id)) continue;
      const severity = severities[problem.type];
      const event: OpenProblem = {
        ...head,
        severity,
        phase: 'begin',
        ...problem,
        // A new cause begins under its own key. All keys end with the problem, so that no alert clears early.
        key: openKeys.has(keyOf(problem)) ? id : keyOf(problem),
        message: describeProblem(problem) + (cause === undefined ? '' : `: ${messageOf(cause)}`),
      };
      this.#open.set(id, { event, beganMs: nowMs });
      events.push(event);
    }
    if (leader !== undefined && leader !== this.#leader) {
      const type = 'leader-changed';
      const message = `${leader} is the leader`;
      events.push({
        ...head,
        severity: 'info',
        phase: 'notice',
        type,
        from: this.#leader,
        to: leader,
        key: type,
        message,
      });
      if (this.#leader !== null) this.leaderChanges += 1;
      this.#leader = leader;
    }
    for (const [id, { event, beganMs }] of this.#open) {
      if (currentKeys.has(keyOf(event))) continue;
      this.#open.delete(id);
      const durationMs = Math.round(nowMs - beganMs);
      events.push({
        ...event,
        ...head,
        phase: 'end',
        message: `ended: ${event.message}`,
        since: event.at,
        durationMs,
      });
    }
    return events;
  }
}

/** Transient errors count as one cause, because a restart goes through several of them. */
function idOf(problem: FoundProblem): string {
  const { cause } = problem;
  return `${keyOf(problem)} ${isVaultError(cause) && isLasting(cause) ? kindOf(cause) : 'transient'}`;
}
