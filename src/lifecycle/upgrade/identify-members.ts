import { onActiveNode } from '../../cluster/active-node.ts';
import { hostAndPort, hostOf } from '../../cluster/host-and-port.ts';
import type { NodeState } from '../../cluster/node-state.ts';
import { graceMs, isUnsealed, pollNodes } from '../../cluster/poll-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import type { RaftServer } from '../../raft/routes.ts';
import type { HaNode } from '../../sys/routes.ts';
import { readNodes, type UpgradeRun, where } from './upgrade-run.ts';

/** A raft member, as it was when the run began. */
export interface MemberState extends NodeState {
  readonly id: string;
  readonly voter: boolean;
  /** True if the client reaches it at its `api_addr`. Any other address may be that of a proxy. */
  readonly isAtApiAddress: boolean;
}

/**
 * Determines the `node_id` of each node, which nodes do not report themselves. Throws unless the client's
 * nodes are exactly the raft members.
 */
export async function identifyMembers(
  run: UpgradeRun,
  nodes: readonly NodeState[],
): Promise<readonly MemberState[]> {
  const { signal } = run.call;
  await expectLeaderAmong(run, nodes);
  const { servers, members } = await pollNodes(
    run,
    () =>
      onActiveNode(run.vault, run.call, async leader => {
        const { servers } = await leader.raft.configuration({ signal });
        const haNodes = await leader.sys.haStatus({ signal });
        return { servers, members: matchNodes(nodes, servers, haNodes, run.plan.addresses ?? {}) };
      }),
    seen => seen.servers.length !== nodes.length || seen.members.length === nodes.length,
    graceMs,
  );
  if (servers.length === nodes.length && members.length === nodes.length) return members;
  throw mismatch(run, `the members ${servers.map(server => server.node_id).join(', ')} do not match`);
}

/**
 * Throws if the client knows only standbys, since it would wait for a leader in vain. During an election,
 * standbys name no leader, or name the old one only briefly.
 */
async function expectLeaderAmong(run: UpgradeRun, nodes: readonly NodeState[]): Promise<void> {
  const lacksLeader = (seen: readonly NodeState[]): boolean =>
    seen.every(node => !node.active && node.leaderAddress !== undefined);
  if (!lacksLeader(nodes)) return;
  const later = await pollNodes(
    run,
    () => readNodes(run),
    seen => !lacksLeader(seen),
    graceMs,
  );
  if (lacksLeader(later)) throw mismatch(run, `the leader ${later[0]?.leaderAddress} is not among`);
}

function mismatch(run: UpgradeRun, problem: string): VaultError {
  return new VaultError(
    'CLUSTER_MISMATCH',
    `${where}: ${problem} the client's nodes ${run.vault.nodes.join(', ')}. Give it one address for each member, and no load balancer. If the cluster knows its nodes by other names, pass "addresses"`,
  );
}

/**
 * Returns the nodes that match exactly one member. The rules are applied from the strongest evidence to the
 * weakest.
 */
function matchNodes(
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
    node => !isUnsealed(node) || nodes.length === 1,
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
