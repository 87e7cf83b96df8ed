/**
 * A new node replays the raft log from its start. Until it reaches a seal migration, it stores the previous seal's
 * type, and responds with an error instead of its seal status.
 */
import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { amendError } from '../../core/amend-error.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { type OnFailure, pollUntil, type RecordFailure } from '../../core/poll.ts';
import type { CallOptions } from '../../routes.ts';
import { sealFromError } from '../../seal/node-seal.ts';
import type { SealStatus } from '../../sys/routes.ts';

/** Returns whether the error comes from a node that has the cluster's type of seal, and data of another. */
export function isReplaying(error: unknown, cluster: SealStatus): error is VaultError {
  return isVaultError(error) && sealFromError(error)?.type === cluster.type;
}

/** Returns a `catch` handler for a poll, which tolerates such an error and no other. */
export function duringReplay(
  node: ClusterNode,
  cluster: SealStatus,
  failed: RecordFailure,
): (error: unknown) => undefined {
  return error => {
    if (!isReplaying(error, cluster)) throw error;
    const message = `${addressOf(node)} reports no status yet, as when it replays the log from before a seal migration (${error.message})`;
    failed(amendError(error, { message }));
  };
}

export type ReadStatus = () => Promise<SealStatus>;

/** Returns a function that reads the seal status of a node that may be joining, and waits for it during a replay. */
export function statusReader(
  node: ClusterNode,
  member: VaultClient,
  where: string,
  { signal, timeoutMs = 120_000 }: CallOptions,
  onFailure?: OnFailure,
): ReadStatus {
  const { sys, clock } = node.vault;
  return () =>
    sys.sealStatus({ signal }).catch(async (error: unknown) => {
      const cluster = sealFromError(error) && (await member.sys.sealStatus({ signal }));
      if (cluster === undefined || !isReplaying(error, cluster)) throw error;
      const missing = (): string => `the seal status of ${node.id}`;
      const status = await pollUntil(
        (pollSignal, failed) =>
          sys.sealStatus({ signal: pollSignal }).catch(duringReplay(node, cluster, failed)),
        seen => seen !== undefined,
        { clock, where, timeoutMs, intervalMs: 500, signal, onFailure, missing },
      );
      return status as SealStatus;
    });
}
