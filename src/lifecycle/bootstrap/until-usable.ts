import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { pollCall, pollUntil } from '../../core/poll.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { isKv2, isUpgraded } from './changes/mounts.ts';
import type { Login } from './find-login.ts';

/**
 * Waits until the plan's changes have replicated to every node. OpenBao standbys serve reads from their own
 * lagging copy, and need another second before a new KV v2 engine is usable.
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
      // The node must serve these reads itself, instead of forwarding them to the leader.
      const vault = login.at(node).withReads('any');
      await pollUntil(
        async (signal, failed) => {
          if (appliedIndexOf(await node.vault.sys.leader(pollCall(signal, failed))) < target)
            return ['the latest writes of the leader'];
          const ready = await Promise.all(
            engines.map(path => isUpgraded(vault, path, pollCall(signal, failed))),
          );
          return engines.filter((_, index) => !ready[index]);
        },
        left => left.length === 0,
        {
          pollTimeoutMs: 5000,
          ...run.pollOptions(node, 100),
          missing: left => `${addressOf(node)} does not have ${left?.join(', ') ?? 'everything'} yet`,
        },
      );
    }),
  );
}
