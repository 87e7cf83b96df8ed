import type { Clock } from '../../core/clock.ts';
import { notify } from '../../core/notify.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import { type ClusterEvent, type ClusterView, compareViews, type Findings } from './cluster-view.ts';
import { type WatchClusterOptions, watchSettings } from './watch-options.ts';
import { viewOf, type WatchedNode } from './watched-node.ts';

/** Yields the events of a watch without `format`. Every view has all nodes, so the first one waits for them. */
export async function* watchChanges(
  nodes: readonly WatchedNode[],
  clock: Clock,
  options: WatchClusterOptions,
): AsyncGenerator<ClusterEvent, void, undefined> {
  const { signal, onView } = options;
  const { intervalMs, nodeTimeoutMs, limits } = watchSettings(options);
  let removed: readonly string[] = [];
  let before: ClusterView | undefined;
  let findings: Findings = new Map();
  for (let look = 0; signal?.aborted !== true; look++) {
    const leader = look % 2 === 1 ? nodes.find(node => node.view?.state === 'active') : undefined;
    const answers = nodes.map(node => node.ask(node === leader ? 'members' : 'health'));
    // A slow node: later looks go by what it said last.
    const all = Promise.all(answers);
    await (look === 0 ? all : waitAtMost(nodeTimeoutMs / 3, all));
    const report = nodes.map(node => node.take()).find(taken => taken !== undefined);
    removed = report?.removed ?? removed;
    const now: ClusterView = {
      atMs: clock.nowMs(),
      nodes: nodes.map(node => viewOf(node, removed)),
      autopilot: report?.autopilot,
      auditStalled: nodes.some(({ audit }) => audit === 'stalled'),
      snapshotAgeMs: await options.snapshotAgeMs?.(),
    };
    notify(onView, now);
    const compared = compareViews({ view: before, findings }, now, limits);
    ({ findings } = compared);
    before = now;
    yield* compared.events;
    await sleep(clock, intervalMs, { signal, where: 'watchCluster' });
  }
}
