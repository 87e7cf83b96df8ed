import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { onAbort } from '../../core/on-abort.ts';
import { sleep, waitAtMost } from '../../core/wait.ts';
import {
  type ClusterEvent,
  type ClusterView,
  compareViews,
  type Findings,
  type NodeView,
  type WatchLimits,
} from './cluster-view.ts';
import { WatchedNode } from './watched-node.ts';

export interface WatchClusterOptions {
  /** Time between two looks. Default 5000. */
  readonly intervalMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly limits?: { readonly [Key in keyof WatchLimits]?: WatchLimits[Key] | undefined } | undefined;
  /** How long one node may take for its whole answer before it counts as unreachable. Default 3000. */
  readonly nodeTimeoutMs?: number | undefined;
  /** Age of the newest verified snapshot, from the backups' own report. */
  readonly snapshotAgeMs?: (() => number | undefined | Promise<number | undefined>) | undefined;
  /** Given each look, whether anything changed or not; for metrics. */
  readonly onView?: ((view: ClusterView) => void) | undefined;
}

/**
 * Watches a cluster until its signal fires, and reports what changes: who leads, who is sealed, removed or away, which
 * voter is lost, whether the quorum is at risk, who lags, whose clock or version differs, whether auditing hangs.
 *
 * One look costs one request a node. On every other look the leader is asked for autopilot's state and the nodes that
 * call on it instead of its health, when the client has a token; without one, only what health tells is watched. A node
 * that hangs delays the first look by `nodeTimeoutMs` at most and a later one by a third of that; the next look reports
 * it.
 *
 * A node that was removed is reported as `node-state` to `removed`. Vault nodes say so themselves. Those of OpenBao do
 * not notice: they are found when the client knows them by the `api_addr` of their configuration.
 *
 * Wire: `GET /sys/health` on every node, `GET /sys/storage/raft/autopilot/state` and `GET /sys/ha-status` on the leader.
 * Token: none, or read for the last two.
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
 * for await (const event of watchCluster(vault)) console.log(event);
 * ```
 */
export async function* watchCluster(
  vault: VaultClient,
  options: WatchClusterOptions = {},
): AsyncGenerator<ClusterEvent, void, undefined> {
  const { intervalMs = 5000, nodeTimeoutMs = 3000, signal, onView } = options;
  const {
    lagEntries = 1000,
    clockSkewSeconds = 5,
    snapshotAgeMs = Number.POSITIVE_INFINITY,
  } = options.limits ?? {};
  const limits: WatchLimits = { lagEntries, clockSkewSeconds, snapshotAgeMs };
  const nodes = vault.nodes.map(address => new WatchedNode(vault.withNode(address), nodeTimeoutMs));
  const end = (): void => {
    for (const node of nodes) node.end();
  };
  const forget = signal === undefined ? undefined : onAbort(signal, end);
  let removed: readonly string[] = [];
  let before: ClusterView | undefined;
  let findings: Findings = new Map();
  try {
    for (let look = 0; signal?.aborted !== true; look++) {
      const leader = look % 2 === 1 ? nodes.find(node => node.view?.state === 'active') : undefined;
      const answers = nodes.map(node => node.ask(node === leader ? 'members' : 'health'));
      // A slow node: later looks go by what it said last.
      const all = Promise.all(answers);
      await (look === 0 ? all : waitAtMost(nodeTimeoutMs / 3, all));
      const report = nodes.map(node => node.take()).find(taken => taken !== undefined);
      removed = report?.removed ?? removed;
      const now: ClusterView = {
        atMs: vault.clock.nowMs(),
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
      await sleep(vault.clock, intervalMs, { signal, where: 'watchCluster' });
    }
  } catch (error) {
    if (!isVaultError(error, 'ABORTED') || signal?.aborted !== true) throw error;
  } finally {
    forget?.();
    end();
  }
}

function viewOf({ view, address }: WatchedNode, removed: readonly string[]): NodeView {
  const known = view as NodeView;
  return known.state === 'standby' && removed.includes(address) ? { ...known, state: 'removed' } : known;
}
