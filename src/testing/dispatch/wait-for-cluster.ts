import type { FakeNode } from '../cluster/world.ts';
import type { WireRequest } from '../wire/message.ts';
import { requestsRedirect, servesLocally } from './serve-on-standby.ts';

/** When a request that must wait for the cluster can be served. `undefined` means now, and `Infinity` unknown. */
export function waitForCluster(node: FakeNode, wire: WireRequest, path: string): number | undefined {
  return waitForQuorum(node, wire) ?? waitForUnclog(node, wire, path);
}

/** A write to a leader without a quorum waits until the leader steps down. */
function waitForQuorum(node: FakeNode, { method }: WireRequest): number | undefined {
  if (['GET', 'HEAD', 'LIST', 'SCAN'].includes(method)) return undefined;
  const active = node.isActive ? node : node.reachableActive();
  return active?.group?.state.leaseEndsMs;
}

/** A forwarded request waits while the traffic between the two nodes is clogged. */
export function waitForUnclog(node: FakeNode, wire: WireRequest, path: string): number | undefined {
  const known = node.world.nodes.find(({ id }) => id === node.state.knows);
  if (known === undefined || known === node || !known.isActive || known.group !== node.group)
    return undefined;
  if (!node.isConnectedTo(known) || !node.isCloggedWith(known)) return undefined;
  if (requestsRedirect(node, wire, path) || servesLocally(node, wire, path)) return undefined;
  return Math.max(node.state.cloggedUntilMs ?? 0, known.state.cloggedUntilMs ?? 0);
}
