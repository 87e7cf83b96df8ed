import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import type { Clock } from '../../core/clock.ts';
import { type ClosableLoop, closableLoop } from '../../core/closable-loop.ts';
import { notify } from '../../core/notify.ts';
import { onAbort } from '../../core/on-abort.ts';
import { type ClusterEvent, type ClusterView, compareViews, type Findings } from './cluster-view.ts';
import { pollCluster } from './poll-cluster.ts';
import type { WatchEvent } from './watch-event.ts';
import {
  checkWatchOptions,
  type WatchClusterOptions,
  type WatchEventOptions,
  watchSettings,
} from './watch-options.ts';
import { watchProblems } from './watch-problems.ts';
import { WatchedNode } from './watched-node.ts';

type EitherOptions = WatchEventOptions | (WatchClusterOptions & { readonly format?: undefined });

/**
 * Monitors a cluster, and yields one event when a problem begins and one when it ends. It detects a missing
 * leader, sealed or unreachable nodes, lost voters, a quorum at risk, replication lag, version and clock
 * skew, a blocked audit device and an outdated backup.
 *
 * Every event has a timestamp, the cluster ID and a severity. The watch keeps the process alive until the
 * signal fires, you call `close()`, or you leave the loop.
 *
 * Each poll sends one request to each node, and every other poll sends two more to the leader. Responses are
 * evaluated as they arrive, so a slow node only delays the decision on whether there is exactly one leader.
 *
 * A problem stays open while its end cannot be observed: a lost voter stays lost while there is no leader.
 * Stopping the watch ends no problem. The requests to the leader appear in its audit log. Without a token,
 * the watch only sees each node's health, and reports `members-unknown`.
 *
 * | `type` | Severity | Meaning |
 * | --- | --- | --- |
 * | `no-leader` | critical | No reachable node is active. |
 * | `several-leaders` | critical | Several nodes claim to be active. |
 * | `two-clusters` | critical | The nodes belong to different clusters. |
 * | `audit-stalled` | critical | Audited requests time out on the leader. |
 * | `leader-failing` | critical | Audited requests fail, as with a full audit disk. |
 * | `node-down` | warning | A node is unreachable, sealed or otherwise not serving. |
 * | `voter-lost` | warning | Autopilot reports an unhealthy voter. |
 * | `quorum-at-risk` | warning | One more failure would lose quorum. |
 * | `lag` | warning | A voter is behind the leader. |
 * | `version-skew` | warning | The nodes run different versions. |
 * | `clock-skew` | warning | A node's clock differs from the client's. |
 * | `snapshot-too-old` | warning | The newest backup is too old. |
 * | `snapshot-unknown` | warning | No backup age is available. |
 * | `members-unknown` | warning | Autopilot's state cannot be read. Check the token. |
 * | `leader-changed` | info | A leader was first seen, or has changed. |
 *
 * A leader that is partitioned from the others, or whose data disk is full, shows up as `voter-lost` and
 * `quorum-at-risk`. Backups still work in that state, but fail during `no-leader`, `audit-stalled` and
 * `leader-failing`.
 *
 * A node that was removed from the cluster is reported as `removed`. Vault nodes report this themselves.
 * OpenBao nodes do not notice their removal, so it is only detected if the client addresses them by their
 * configured `api_addr`.
 *
 * Wire: `GET /sys/health` on every node, `GET /sys/storage/raft/autopilot/state` and `GET /sys/ha-status` on
 * the leader, and `GET /sys/storage/raft/configuration` to confirm a removal. Token: none for the first,
 * `read` for the others. Retried: only by the next poll.
 *
 * @param vault - A client or session that lists all nodes of the cluster.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { watchCluster } from '@org/vault-lifecycle/lifecycle';
 *
 * const vault = new VaultClient({
 *   address: 'https://vault-1.example:8200',
 *   nodes: ['https://vault-2.example:8200', 'https://vault-3.example:8200'],
 *   token: process.env.VAULT_TOKEN,
 * });
 * for await (const event of watchCluster(vault, { format: 1 })) console.log(event);
 * ```
 */
export function watchCluster(
  vault: ClientOrSession<VaultClient>,
  options: WatchEventOptions,
): ClosableLoop<WatchEvent>;
/**
 * Monitors a cluster until the signal fires, and yields each change once, without a timestamp or severity.
 * For most problems, no event reports the end.
 *
 * `node-state` takes the place of `node-down`, and the only end events are `voter-back` and `quorum-safe`. It
 * does not report `several-leaders`, `leader-failing`, `snapshot-unknown` or `members-unknown`.
 *
 * An unresponsive node delays the first poll by at most `nodeTimeoutMs`, and later polls by a third of that.
 *
 * @deprecated Pass `format: 1`, whose events have a timestamp and a severity, and report when a problem ends.
 */
export function watchCluster(
  vault: ClientOrSession<VaultClient>,
  options?: WatchClusterOptions,
): AsyncGenerator<ClusterEvent, void, undefined>;
export function watchCluster(
  vault: ClientOrSession<VaultClient>,
  options: EitherOptions = {},
): AsyncGenerator<WatchEvent | ClusterEvent, void, undefined> {
  return closableLoop(options?.signal, signal => watchUntil(signal, vault, options));
}

async function* watchUntil(
  signal: AbortSignal,
  vault: ClientOrSession<VaultClient>,
  options: EitherOptions,
): AsyncGenerator<WatchEvent | ClusterEvent, void, undefined> {
  const client = clientOf(vault);
  checkWatchOptions(options);
  const { nodeTimeoutMs } = watchSettings(options);
  const nodes = client.nodes.map(address => new WatchedNode(client.withNode(address), nodeTimeoutMs));
  const abortAll = (): void => {
    for (const node of nodes) node.abort();
  };
  onAbort(signal, abortAll);
  try {
    if (options.format === undefined) return yield* watchChanges(nodes, client.clock, { ...options, signal });
    for await (const event of watchProblems(nodes, client.clock, { ...options, signal })) {
      notify(options.onEvent, event);
      yield event;
    }
  } finally {
    abortAll();
  }
}

/** Yields the events of a watch without `format`. Every view has all nodes, so the first one waits for them. */
async function* watchChanges(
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
