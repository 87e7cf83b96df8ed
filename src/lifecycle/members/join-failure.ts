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

/**
 * Returns advice for a failed join request. A missing CA or a wrong address looks the same as a network outage.
 *
 * @param ownAddresses - Where the caller reaches the members. Any other address was passed for the joining node.
 */
export function joinAdvice(
  request: WithSecrets<RaftJoinRequest, 'leader_client_key'>,
  node: SealStatus,
  cluster: SealStatus,
  ownAddresses: readonly string[],
): string {
  if (!isSameSeal(node, cluster))
    return `Its seal is ${node.type} and the cluster's is ${cluster.type}, so give it the seal configuration of the members`;
  const {
    leader_api_addr: address = '',
    leader_ca_cert,
    leader_client_cert,
    leader_tls_servername,
  } = request;
  const verb = ownAddresses.includes(address) ? 'pass' : 'correct';
  const connect = `Check that it can connect to ${address}. If only you can, as with a forwarded port, ${verb} "leaderApiAddress", or in a bootstrap each node's "apiAddress"`;
  if (!address.startsWith('https:')) return connect;
  const place = '"leader_ca_cert" in "tls", or in the "join" of a bootstrap or drill';
  // Servers use the name only together with a CA or a client certificate.
  const usesName = Boolean(leader_ca_cert || leader_client_cert);
  if (leader_tls_servername && !usesName)
    return `Servers ignore "leader_tls_servername" without a CA, so also pass ${place}, even if the node trusts that CA already. ${connect}`;
  const ca = leader_ca_cert ? '' : `If the cluster has a private CA, it needs that as ${place}. `;
  const name = leader_tls_servername
    ? 'Check that the certificate there is for the name in "leader_tls_servername"'
    : `If the certificate there is for another name, pass "leader_tls_servername"${usesName ? '' : ' together with "leader_ca_cert"'}`;
  return `${ca}${connect}. ${name}`;
}
