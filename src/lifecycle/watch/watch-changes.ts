import type { Clock } from '../../core/clock.ts';
import { notify } from '../../core/notify.ts';
import { type ClusterEvent, type ClusterView, compareViews, type Findings } from './cluster-view.ts';
import { pollCluster } from './poll-cluster.ts';
import { type WatchClusterOptions, watchSettings } from './watch-options.ts';
import type { WatchedNode } from './watched-node.ts';

/** Yields the events of a watch without `format`. Every view has all nodes, so the first one waits for them. */
export async function* watchChanges(
  nodes: readonly WatchedNode[],
  clock: Clock,
  options: WatchClusterOptions,
): AsyncGenerator<ClusterEvent, void, undefined> {
  const { signal, onView } = options;
  const settings = watchSettings(options);
  let before: ClusterView | undefined;
  let findings: Findings = new Map();
  for await (const { view } of pollCluster(nodes, clock, { ...settings, signal, inRounds: true })) {
    const now = { ...view, snapshotAgeMs: await options.snapshotAgeMs?.() };
    notify(onView, now);
    const compared = compareViews({ view: before, findings }, now, settings.limits);
    ({ findings } = compared);
    before = now;
    yield* compared.events;
  }
}
