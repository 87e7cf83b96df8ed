/**
 * A new node replays the raft log from its start. Until it reaches a seal migration, it stores the previous seal's
 * type, and responds with an error instead of its seal status.
 */
import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { undefinedIf } from '../../http/ignore-failure.ts';
import type { CallOptions } from '../../routes.ts';
import { sealFromError } from '../../seal/node-seal.ts';
import type { SealStatus } from '../../sys/routes.ts';

/** Returns the seal status of a node that may be joining, or `undefined` if its data is of another type of seal. */
export function joiningStatus({ vault }: ClusterNode, call: CallOptions): Promise<SealStatus | undefined> {
  return vault.sys.sealStatus(call).catch(undefinedIf(error => sealFromError(error) !== undefined));
}
