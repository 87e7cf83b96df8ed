import type { Clock } from '../../core/clock.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import { ClusterPoll, type PollSettings } from './cluster-poll.ts';
import type { Answers } from './problem-finder.ts';
import type { WatchedNode } from './watched-node.ts';

/**
 * Responses that arrive within this window are evaluated together, because evaluating each one separately
 * takes quadratic time in the number of nodes.
 */
const gatherMs = 50;

/** Polls the nodes until the signal fires, and yields their latest responses. */
export async function* pollCluster(
  nodes: readonly WatchedNode[],
  clock: Clock,
  settings: PollSettings,
): AsyncGenerator<Answers, void, undefined> {
  const { signal, intervalMs, nodeTimeoutMs, inRounds } = settings;
  const poll = new ClusterPoll(nodes, settings);
  for (let first = true; signal?.aborted !== true; first = false) {
    const nextMs = clock.monotonicMs() + intervalMs;
    const answered = poll.ask();
    if (inRounds) {
      // After the first round, a slow node is represented by its previous response.
      await (first ? answered : waitAtMost(nodeTimeoutMs / 3, answered));
      yield poll.take(clock.nowMs());
      await sleep(clock, intervalMs, { signal, where: 'watchCluster' });
    } else {
      do {
        await waitAtMost(gatherMs, answered, { signal });
        yield poll.take(clock.nowMs());
      } while (await waitAtMost(Math.max(nextMs - clock.monotonicMs(), 0), poll.news, { clock, signal }));
    }
  }
}
