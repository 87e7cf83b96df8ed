import { checkDurations } from '../../cluster/check-durations.ts';
import { type ClusterNode, checkNodes } from '../../cluster/cluster-node.ts';
import { reportSilence } from '../../cluster/report-silence.ts';
import { amendError } from '../../core/amend-error.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { readArgument, readOptions } from '../../core/options/read-options.ts';
import type { SnapshotSource } from '../../raft/archive/snapshot-source.ts';
import { withReusableShares } from '../../seal/shares/reusable-shares.ts';
import { notStarted, reportProgress } from '../restore/restore-options.ts';
import { unchanged } from './outcomes.ts';
import { readSnapshot } from './read-snapshot.ts';
import { Rebuild } from './rebuild.ts';
import {
  type RebuildOptions,
  type RebuildPlan,
  type RebuildReport,
  rebuildOptions,
  rebuildPlanOptions,
} from './rebuild-plan.ts';

const where = 'rebuildCluster';

/**
 * Rebuilds a cluster from a snapshot, on running servers that are all empty. It returns when every node has restarted
 * with the snapshot's data and follows the leader. It needs no token.
 *
 * A copy of a running cluster must reach nothing but its KMS, or it revokes the original's database credentials.
 *
 * See `docs/restore.md#every-disk-is-lost`.
 *
 * @throws {@link VaultError} `ALREADY_INITIALIZED` if a server is not empty, as after an interrupted rebuild. Every
 *   error says what state the servers are in, and what to do next.
 *
 * @example
 * ```ts
 * declare const restart: (node: { id: string }) => Promise<void>;
 *
 * const { nextSteps } = await rebuildCluster(nodes, fileSource('raft.snap'), { shares, restart });
 * ```
 */
export async function rebuildCluster(
  nodes: readonly ClusterNode[],
  source: SnapshotSource,
  plan: RebuildPlan,
  options: RebuildOptions = {},
): Promise<RebuildReport> {
  checkNodes(nodes);
  const given = readArgument(where, 'plan', plan, rebuildPlanOptions);
  const own = readOptions(where, options, rebuildOptions, arguments[4]);
  checkDurations(own, 'timeoutMs');
  if (given.restart === undefined)
    throw new InvalidInputError('restart', 'must be a function that restarts one node');
  let rebuild: Rebuild | undefined;
  try {
    return await withReusableShares(given.shares, shares =>
      reportSilence(own, notStarted, async (signal, onProgress) => {
        const snapshot = await readSnapshot(source, {
          signal,
          onProgress: bytes => reportProgress({ onProgress }, 'verify', bytes),
        });
        rebuild = new Rebuild(where, nodes, snapshot, { ...given, shares }, { ...own, signal, onProgress });
        return await rebuild.run();
      }),
    );
  } catch (error) {
    if (!isVaultError(error)) throw error;
    throw amendError(error, { message: `${error.message}. ${rebuild?.outcome ?? unchanged}` });
  }
}
