import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { type ClosableLoop, closableLoop } from '../../core/closable-loop.ts';
import { notify } from '../../core/notify.ts';
import { onAbort } from '../../core/on-abort.ts';
import type { ClusterEvent } from './cluster-view.ts';
import { watchChanges } from './watch-changes.ts';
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
 * Watches a cluster until the signal fires, and yields one event when a problem begins and one when it ends: no leader, a
 * node that is sealed or unreachable, a lost voter, a quorum at risk, lag, skew, a hanging audit device, an old backup. Every event
 * has its time, the cluster's id and a severity. It keeps the process alive until the signal fires, you call `close()`,
 * or your loop ends.
 *
 * A poll costs one request for each node, and every other poll two more for the leader. None is retried. Answers are
 * reported as they come, so a slow node holds back only the verdict on whether there is exactly one leader.
 *
 * A node that was removed is reported as `removed`. Vault nodes say so themselves. Those of OpenBao do
 * not notice: they are found when the client knows them by the `api_addr` of their configuration.
 *
 * Wire: `GET /sys/health` on every node, `GET /sys/storage/raft/autopilot/state` and `GET /sys/ha-status` on the
 * leader. Token: none, or read for the last two. Retried: at the next poll.
 *
 * @param vault - knows all nodes.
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
 * Watches a cluster until the signal fires, and yields each change once, without time or severity. Most problems have no
 * event for their end.
 *
 * A node that hangs delays the first poll by `nodeTimeoutMs` at most, and a later one by a third of that.
 *
 * @deprecated Pass `format: 1`, whose events have a time, a severity and an end.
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
  const end = (): void => {
    for (const node of nodes) node.end();
  };
  onAbort(signal, end);
  try {
    if (options.format === undefined) return yield* watchChanges(nodes, client.clock, { ...options, signal });
    for await (const event of watchProblems(nodes, client.clock, { ...options, signal })) {
      notify(options.onEvent, event);
      yield event;
    }
  } finally {
    end();
  }
}
