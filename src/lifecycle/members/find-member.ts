/** Finds a node in the raft configuration. No endpoint reports a node's own ID, so the caller has to name it. */

import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { hostOf } from '../../cluster/host-and-port.ts';
import { allOnHost } from '../../cluster/match-hosts.ts';
import { generatedId } from '../../cluster/match-members.ts';
import type { RaftServer } from '../../raft/routes.ts';

/** A forwarded port has one of these hosts, wherever its node runs. */
const localHosts: readonly string[] = ['localhost', '127.0.0.1', '[::1]'];

/**
 * Returns the member with the node's ID. Failing that, it returns the only member on the host that the node's ID or
 * address names, provided that this member has a generated ID. A node that was given a UUID matches only that ID.
 *
 * An empty server is not yet the member that this returns: that is its predecessor on the same host.
 */
export function findMember(node: ClusterNode, servers: readonly RaftServer[]): RaftServer | undefined {
  const named = servers.find(server => server.node_id === node.id);
  if (named !== undefined || generatedId.test(node.id)) return named;
  const hosts = [node.id, hostOf(node.apiAddress ?? addressOf(node))].filter(
    host => !localHosts.includes(host),
  );
  const [member, second] = new Set(hosts.flatMap(host => allOnHost(servers, host)));
  return member !== undefined && second === undefined && generatedId.test(member.node_id)
    ? member
    : undefined;
}

/** Like {@link findMember}, for one of several nodes. A host does not identify a member that two of them match. */
export function findMemberAmong(
  node: ClusterNode,
  nodes: readonly ClusterNode[],
  servers: readonly RaftServer[],
): RaftServer | undefined {
  const member = findMember(node, servers);
  if (member?.node_id === node.id) return member;
  return nodes.some(other => other !== node && findMember(other, servers) === member) ? undefined : member;
}

export function describeMembers(servers: readonly RaftServer[]): string {
  return servers.map(({ node_id, address }) => `${node_id} at ${address}`).join(', ');
}
