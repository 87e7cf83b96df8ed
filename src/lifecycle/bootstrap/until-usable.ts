import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { pollUntil } from '../../core/poll.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { isKv2, isUpgraded } from './changes/mounts.ts';
import type { Login } from './find-login.ts';

/**
 * Waits until every node has what the plan made: standbys of OpenBao answer from a copy of their own, which lags, and take
 * another second before a new KV engine of version 2 can be used there.
 *
 * Wire: `GET /sys/leader` and, for each engine, `GET /{kv2}/config` on every node.
 */
export async function untilUsable(run: BootstrapRun, active: ClusterNode, login: Login): Promise<void> {
  const { raft_committed_index = 0 } = await active.vault.sys.leader(run.call);
  const target = BigInt(raft_committed_index);
  const engines = Object.entries(run.plan.mounts ?? {}).flatMap(([path, request]) =>
    isKv2(request) ? [path] : [],
  );
  await Promise.all(
    run.nodes.map(async node => {
      // What the node itself has, not what it asks the leader for.
      const vault = login.at(node).withReads('any');
      await pollUntil(
        async signal => {
          if (appliedIndexOf(await node.vault.sys.leader({ signal })) < target)
            return ['what the leader has'];
          const ready = await Promise.all(engines.map(path => isUpgraded(vault, path, { signal })));
          return engines.filter((_, index) => !ready[index]);
        },
        left => left.length === 0,
        {
          lookMs: 5000,
          ...run.waiting(node, 100),
          missing: left => `${addressOf(node)} does not have ${left?.join(', ') ?? 'everything'} yet`,
        },
      );
    }),
  );
}
