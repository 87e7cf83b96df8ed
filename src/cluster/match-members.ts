import type { HaNode } from '../sys/routes.ts';
import { hostAndPort, hostOf } from './host-and-port.ts';
import type { NodeState } from './node-state.ts';
import { isUnsealed } from './poll-nodes.ts';

/** An entry of the raft configuration. */
interface RaftServer {
  readonly node_id: string;
  readonly address: string;
  readonly voter: boolean;
}

/** A raft member, as it was when the run began. */
export interface MemberState extends NodeState {
  readonly id: string;
  readonly voter: boolean;
  /** True if the client reaches it at its `api_addr`. Any other address may be that of a proxy. */
  readonly isAtApiAddress: boolean;
}

/**
 * Returns the nodes that match exactly one member. The rules are applied from the strongest evidence to the
 * weakest.
 */
export function matchNodes(
  nodes: readonly NodeState[],
  servers: readonly RaftServer[],
  haNodes: readonly HaNode[],
  given: Readonly<Record<string, string>>,
): MemberState[] {
  const apiAddresses = new Map(
    haNodes.map(node => [hostAndPort(node.cluster_address), hostAndPort(node.api_address)]),
  );
  const isAtApiAddress = (node: NodeState, server: RaftServer): boolean =>
    hostAndPort(node.address) === apiAddresses.get(server.address);
  const rules: ((node: NodeState, server: RaftServer) => boolean)[] = [
    (node, server) => hostAndPort(node.address) === hostAndPort(given[server.node_id] ?? ''),
    isAtApiAddress,
    (node, server) =>
      machineOf(node) === machineOf(server) &&
      servers.every(other => other === server || machineOf(other) !== machineOf(server)),
    (node, server) => machineOf(node) === server.node_id,
    // The leader does not list a node that is down, so that one is matched by elimination. This is not safe
    // for an address that responds, which could be a load balancer.
    node => nodes.length === 1 || (!isUnsealed(node) && paired.size === nodes.length - 1),
  ];
  const paired = new Map<NodeState, RaftServer>();
  const unmatched = new Set(servers);
  for (const matches of rules) {
    for (const node of nodes) {
      const [server, second] = [...unmatched].filter(one => matches(node, one));
      if (paired.has(node) || server === undefined || second !== undefined) continue;
      paired.set(node, server);
      unmatched.delete(server);
    }
  }
  return nodes.flatMap(node => {
    const server = paired.get(node);
    if (server === undefined) return [];
    return [
      { ...node, id: server.node_id, voter: server.voter, isAtApiAddress: isAtApiAddress(node, server) },
    ];
  });
}

/** Returns the IP address, or the host name without its domain. */
function machineOf({ address }: { readonly address: string }): string {
  return hostOf(address).replace(/^([a-z][^.]*)\..*/, '$1');
}
