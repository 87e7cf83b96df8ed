/** Explains a failed join request. The server responds with the same 500 for every cause, and only logs the reason. */

import { isSameSeal } from '../../cluster/seal-type.ts';
import type { WithSecrets } from '../../core/secret.ts';
import type { RaftJoinRequest } from '../../raft/routes.ts';
import type { SealStatus } from '../../sys/routes.ts';

/**
 * How many join requests in a row may fail while the node has another seal, or the CA is misplaced. They take
 * at least 8 s, which leaves time for the node's own `retry_join`.
 */
export const maxMisconfiguredJoins = 16;

/** Returns advice for a failed join request. A missing CA or a wrong address looks the same as a network outage. */
export function joinAdvice(
  request: WithSecrets<RaftJoinRequest, 'leader_client_key'>,
  node: SealStatus,
  cluster: SealStatus,
): string {
  if (!isSameSeal(node, cluster))
    return `Its seal is ${node.type} and the cluster's is ${cluster.type}, so give it the seal configuration of the members`;
  const { leader_api_addr: address = '', leader_ca_cert } = request;
  if (!address.startsWith('https:') || leader_ca_cert !== undefined) return addressAdvice(address);
  return `If the cluster has a private CA, it needs that as "leader_ca_cert" in "tls", or in the "join" of a bootstrap or drill. ${addressAdvice(address)}`;
}

function addressAdvice(leaderApiAddress: string): string {
  const name = leaderApiAddress.startsWith('https:')
    ? '. If the certificate there is for another name, pass "leader_tls_servername"'
    : '';
  return `Check that it can connect to ${leaderApiAddress}. If only you can, as with a forwarded port, pass "leaderApiAddress", or in a bootstrap each node's "apiAddress"${name}`;
}
