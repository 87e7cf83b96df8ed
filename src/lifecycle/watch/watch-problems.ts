import type { Clock } from '../../core/clock.ts';
import { notify } from '../../core/notify.ts';
import { waitAtMost } from '../../core/wait.ts';
import { ClusterPoll } from './cluster-poll.ts';
import { ProblemFinder } from './problem-finder.ts';
import { ProblemLog } from './problem-log.ts';
import type { WatchEvent } from './watch-event.ts';
import { checkWatchOptions, type WatchEventOptions, watchSettings } from './watch-options.ts';
import type { WatchedNode } from './watched-node.ts';

/** Answers that come this close together are judged together: judging each alone is quadratic in the number of nodes. */
const gatherMs = 50;

/** Yields the events of `format: 1`. */
export async function* watchProblems(
  watched: readonly WatchedNode[],
  clock: Clock,
  options: WatchEventOptions,
): AsyncGenerator<WatchEvent, void, undefined> {
  checkWatchOptions(options);
  const { signal, onStatus } = options;
  const settings = watchSettings(options);
  const poll = new ClusterPoll(watched, settings, options);
  const finder = new ProblemFinder(settings.limits);
  const log = new ProblemLog(clock);
  while (signal?.aborted !== true) {
    const nextLookMs = clock.monotonicMs() + settings.intervalMs;
    const answered = poll.ask();
    do {
      await waitAtMost(gatherMs, answered, { signal });
      const answers = poll.take(clock.nowMs());
      const { atMs, nodes, autopilot, snapshotAgeMs } = answers.view;
      const at = new Date(atMs).toISOString();
      const verdict = finder.judge(answers);
      const events = log.record(at, verdict);
      const { open: problems, leaderChanges } = log;
      notify(onStatus, {
        at,
        clusterId: verdict.clusterId,
        nodes,
        autopilot,
        snapshotAgeMs,
        problems,
        leaderChanges,
      });
      yield* events;
    } while (await waitAtMost(Math.max(nextLookMs - clock.monotonicMs(), 0), poll.news, { clock, signal }));
  }
}
