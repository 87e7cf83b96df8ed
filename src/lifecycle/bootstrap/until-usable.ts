import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { queryNode } from '../../cluster/query-nodes.ts';
import { latestIndex, type Replica, untilApplied } from '../../cluster/until-applied.ts';
import { withFailure } from '../../core/amend-error.ts';
import { VaultError } from '../../core/errors.ts';
import { pollCall, pollUntil } from '../../core/poll.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { isKv2, isUpgraded } from './changes/mounts.ts';
import type { Login } from './find-login.ts';

/**
 * Waits until the plan's changes have replicated to every node. OpenBao standbys serve reads from their own
 * lagging copy, and need another second before a new KV v2 engine is usable.
 *
 * Request: `GET /sys/leader` and, for each engine, `GET /{kv2}/config` on every node.
 */
export async function untilUsable(run: BootstrapRun, active: ClusterNode, login: Login): Promise<void> {
  const index = await latestIndex(active.vault, run.call);
  const engines = Object.entries(run.plan.mounts ?? {}).flatMap(([path, request]) =>
    isKv2(request) ? [path] : [],
  );
  await Promise.all(
    run.joinedNodes.map(async node => {
      await expectApplied(run, node, index);
      // The node must serve these reads itself, instead of forwarding them to the leader.
      const vault = login.at(node).withReads('any');
      await pollUntil(
        async (signal, failed) => {
          const ready = await Promise.all(
            engines.map(path => isUpgraded(vault, path, pollCall(signal, failed))),
          );
          return engines.filter((_, at) => !ready[at]);
        },
        left => left.length === 0,
        {
          pollTimeoutMs: 5000,
          ...run.pollOptions(node, 100),
          onPoll: run.whenSlow(node, 'cannot serve the KV engines yet'),
          missing: left => `${addressOf(node)} does not have ${left?.join(', ') ?? 'everything'} yet`,
        },
      );
    }),
  );
}

async function expectApplied(run: BootstrapRun, node: ClusterNode, index: bigint): Promise<void> {
  const wait = run.pollOptions(node, 100);
  const limits = { signal: wait.signal, nodeTimeoutMs: 5000 };
  const onPoll = run.whenSlow(node, 'does not have the latest writes of the leader yet');
  const readNodes = async (): Promise<Replica[]> => {
    onPoll();
    const { response, error } = await queryNode(node.vault, ({ sys }, call) => sys.leader(call), limits);
    if (error !== undefined && (!error.retryable || error.code === 'SEALED')) throw error;
    return [{ appliedIndex: response && appliedIndexOf(response), error }];
  };
  const [behind] = (await untilApplied(index, { ...wait, readNodes })).behind;
  if (behind === undefined) return;
  const message = `${wait.where}: ${addressOf(node)} does not have the latest writes of the leader yet`;
  const { error: cause } = behind;
  throw new VaultError('NOT_CONVERGED', withFailure(message, cause), { cause });
}
