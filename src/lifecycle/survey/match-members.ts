import { hostAndPort } from '../../cluster/host-and-port.ts';
import { memberOnHost } from '../../cluster/match-hosts.ts';
import { isUnsealed } from './survey-node.ts';
import type { LeaderSurvey, SurveyedNode } from './types/survey.ts';

/**
 * Assigns each node the ID of its raft member. No endpoint reports a node's own ID, so nodes are matched by
 * cluster address. A node that is down is matched by its host name, if no other node and no other member has
 * that name.
 */
export function matchMembers(
  nodes: readonly SurveyedNode[],
  { members, haNodes }: LeaderSurvey,
  source: SurveyedNode | undefined,
): readonly SurveyedNode[] {
  const all = members.value;
  if (!all) return nodes;
  const byAddress = new Map(all.map(member => [member.address, member]));
  const clusterAddresses = new Map(
    haNodes.value?.map(node => [hostAndPort(node.api_address), hostAndPort(node.cluster_address)]),
  );
  return nodes.map(node => {
    if (node.clusterId !== undefined && node.clusterId !== source?.clusterId) return node;
    const reported = clusterAddresses.get(hostAndPort(node.address));
    const member =
      byAddress.get(reported ?? hostAndPort(node.settings.value?.config.value?.clusterAddress ?? '')) ??
      (node.state === 'active' && node.address === source?.address
        ? all.find(({ leader }) => leader)
        : undefined) ??
      (reported === undefined ? memberOnHost(node, nodes, all) : undefined);
    if (member !== undefined) return { ...node, id: member.node_id };
    // A removed OpenBao node still reports itself as a standby. It only counts as removed if every member is
    // accounted for, because it could otherwise be the missing member.
    const isExtra = reported !== undefined && isUnsealed(node) && isComplete(byAddress, clusterAddresses);
    return isExtra ? { ...node, state: 'removed' } : node;
  });
}

function isComplete(
  members: ReadonlyMap<string, unknown>,
  clusterAddresses: ReadonlyMap<string, string>,
): boolean {
  const addresses = new Set(clusterAddresses.values());
  return [...members.keys()].every(address => addresses.has(address));
}
