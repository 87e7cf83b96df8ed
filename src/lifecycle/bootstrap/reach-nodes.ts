import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { mainFailure } from '../../cluster/node-failure.ts';
import { type NodeResult, queryNodes } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import type { SealStatus } from '../../sys/routes.ts';
import type { BootstrapRun } from './bootstrap-run.ts';

/**
 * Waits until every node responds, and returns their seal statuses. All must respond before anything is
 * changed, because a node that is skipped now would later be initialized as a separate cluster.
 *
 * @throws {@link VaultError} `CLUSTER_MISMATCH` when they belong to several clusters, `NOT_CONVERGED`.
 */
export async function reachNodes(run: BootstrapRun): Promise<readonly SealStatus[]> {
  run.report('reach', 'started');
  const results = await pollUntil(
    async (signal, failed) => {
      const seen = await queryNodes(
        run.nodes.map(node => node.vault),
        (node, call) => node.sys.sealStatus(call),
        { signal, nodeTimeoutMs: 5000 },
      );
      failed(mainFailure(seen));
      return seen;
    },
    allResponded,
    { ...run.pollOptions(run.nodes[0] as ClusterNode, 250), missing: describeUnreachable },
  );
  const statuses = results.map(({ response }) => response as SealStatus);
  const clusters = new Set(statuses.map(status => status.cluster_id).filter(id => id !== undefined));
  if (clusters.size > 1) {
    const addressesOf = (id: string): string[] =>
      results.filter(({ response }) => response?.cluster_id === id).map(({ address }) => address);
    const details = [...clusters].map(id => `${addressesOf(id).join(', ')} to ${id}`).join('; ');
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `bootstrapCluster: the nodes belong to ${clusters.size} clusters: ${details}; nothing was changed. ` +
        'Check the addresses. Only if a node was initialized by mistake and never used, stop it, move its data directory aside, and start it with an empty one',
    );
  }
  run.report('reach', 'done');
  return statuses;
}

/**
 * @throws The first error that waiting cannot fix. Retryable errors are tolerated, because a proxy may be up
 *   before its node is.
 */
function allResponded(results: readonly NodeResult<SealStatus>[]): boolean {
  const errors = results.flatMap(({ error }) => error ?? []);
  const other = errors.find(({ code, retryable }) => !retryable && code !== 'NETWORK' && code !== 'TIMEOUT');
  if (other !== undefined) throw other;
  return errors.length === 0;
}

function describeUnreachable(results: readonly NodeResult<SealStatus>[] = []): string {
  const failed = results.flatMap(({ address, error }) => (error ? [`${address} (${error.message})`] : []));
  return failed.length === 0 ? 'no node responds' : `no response from ${failed.join(', ')}`;
}
