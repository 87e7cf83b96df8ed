import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply, redirectReply } from '../wire/reply.ts';
import type { FakeNode } from './world.ts';

/** Serves a request on the active node: here, forwarded, or by a redirect. */
export function onActive(
  node: FakeNode,
  wire: WireRequest,
  serve: (active: FakeNode, wire: WireRequest) => WireResponse,
): WireResponse {
  if (node.isActive) return serve(node, wire);
  const active = node.reachableActive();
  const known = active ?? node.world.nodes.find(one => one.id === node.state.knows);
  if (known === undefined) {
    return errorsReply(500, 'local node not active but active cluster node not found');
  }
  const requestsRedirect = (wire.headers['x-vault-no-request-forwarding'] ?? '') !== '';
  if (active === undefined || requestsRedirect) return redirectReply(307, known.url + wire.target);
  return serve(active, wire);
}
