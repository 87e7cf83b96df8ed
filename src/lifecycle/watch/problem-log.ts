import type { Clock } from '../../core/clock.ts';
import { describeProblem, keyOf, severities } from './describe-problem.ts';
import type { OpenProblem, WatchEvent, WatchProblem } from './watch-event.ts';

/** The leader and the problems of a cluster at one point in time. */
export interface Verdict {
  readonly clusterId: string | null;
  readonly leader: string | undefined;
  readonly problems: readonly WatchProblem[];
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

  get open(): readonly OpenProblem[] {
    return [...this.#open.values()].map(({ event }) => event);
  }

  /**
   * Returns `begin` events before `end` events, so that the cluster never appears healthy while one problem
   * turns into another.
   */
  record(at: string, { clusterId, leader, problems }: Verdict): readonly WatchEvent[] {
    const nowMs = this.#clock.monotonicMs();
    const head = { format: 1, at, clusterId } as const;
    const current = new Map(problems.map(problem => [keyOf(problem), problem]));
    const events: WatchEvent[] = [];
    for (const [key, problem] of current) {
      if (this.#open.has(key)) continue;
      const severity = severities[problem.type];
      const event: OpenProblem = {
        ...head,
        severity,
        phase: 'begin',
        ...problem,
        key,
        message: describeProblem(problem),
      };
      this.#open.set(key, { event, beganMs: nowMs });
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
    for (const [key, { event, beganMs }] of this.#open) {
      if (current.has(key)) continue;
      this.#open.delete(key);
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
