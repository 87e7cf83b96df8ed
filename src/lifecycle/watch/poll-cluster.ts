import type { Clock } from '../../core/clock.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import { ClusterPoll, type PollSettings } from './cluster-poll.ts';
import type { PollResult } from './problem-finder.ts';
import type { WatchedNode } from './watched-node.ts';

/**
 * Responses that arrive within this window are evaluated together, because evaluating each one separately
 * takes quadratic time in the number of nodes.
 */
const batchWindowMs = 50;

/** Polls the nodes until the signal fires, and yields their latest responses. */
export async function* pollCluster(
  nodes: readonly WatchedNode[],
  clock: Clock,
  settings: PollSettings,
): AsyncGenerator<PollResult, void, undefined> {
  const { signal, intervalMs, nodeTimeoutMs, inRounds } = settings;
  const poll = new ClusterPoll(nodes, settings);
  for (let first = true; signal?.aborted !== true; first = false) {
    const nextMs = clock.monotonicMs() + intervalMs;
    const finished = poll.start();
    if (inRounds) {
      // After the first round, a slow node is represented by its previous response.
      await (first ? finished : waitAtMost(nodeTimeoutMs / 3, finished));
      yield poll.take(clock.nowMs());
      await sleep(clock, intervalMs, { signal, where: 'watchCluster' });
    } else {
      do {
        await waitAtMost(batchWindowMs, finished, { signal });
        yield poll.take(clock.nowMs());
      } while (
        await waitAtMost(Math.max(nextMs - clock.monotonicMs(), 0), poll.nextResponse, { clock, signal })
      );
    }
  }
}
