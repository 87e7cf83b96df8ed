import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { isLeaderUnavailable } from '../../cluster/find-leader.ts';
import { isVaultError } from '../../core/errors.ts';
import { sleep } from '../../core/wait.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import type { RaftJoinRequest } from '../../raft/routes.ts';

/** Vault's `retry_join` fetches a new challenge every two seconds. */
const retryJoinMs = 3000;

/**
 * Makes a node fetch a join challenge. A failed request is tolerated if the node holds a challenge anyway, as
 * it does with `retry_join` in its configuration.
 *
 * @param onFailure - Receives the error of the request, also if it is tolerated.
 */
export async function requestChallenge(
  { vault }: ClusterNode,
  request: RaftJoinRequest,
  onFailure: (error: unknown) => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  try {
    await vault.raft.join(request, { signal });
  } catch (error) {
    onFailure(error);
    const isTolerable = (isLeaderUnavailable(error) && !isVaultError(error, 'SEALED')) || isBlocked(error);
    // The node's own challenge may be one for a voter, so a non-voter must not answer it.
    if (!isTolerable || request.non_voter === true) throw error;
    // A node reports that it is initialized as soon as it holds a challenge.
    if (!(await vault.sys.sealStatus({ signal })).initialized) throw error;
    // The check of the node_id needs a challenge that the node has fetched since this call began.
    await sleep(vault.clock, retryJoinMs, { signal, where: 'joinNode' });
  }
}
