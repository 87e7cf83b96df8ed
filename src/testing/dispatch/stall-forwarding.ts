import { settle } from '../cluster/settle.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { WireOutcome, WireRequest } from '../wire/message.ts';
import { errorsReply, redirectReply } from '../wire/reply.ts';
import { requestsRedirect } from './serve-on-standby.ts';

/**
 * Holds a request that a standby forwards to a frozen leader. It is served if the leader resumes first. Otherwise the
 * standby gives up when it learns of another leader, and redirects there. Returns `undefined` if nothing is held.
 */
export function stallForwarding(node: FakeNode, wire: WireRequest, path: string): WireOutcome | undefined {
  const frozen = knownLeader(node);
  if (!frozen?.state.paused || requestsRedirect(node, wire, path)) return undefined;
  // A restart replaces the state object, so this reference shows whether the process that holds the request is
  // alive.
  const { state, world } = node;
  const resume = (): WireOutcome | undefined => {
    settle(world);
    if (!state.alive) return { kind: 'cut', code: 'ECONNRESET' };
    if (state.paused) return { kind: 'wait', resume };
    const leader = knownLeader(node);
    if (leader === frozen)
      return frozen.state.paused
        ? { kind: 'wait', untilMs: node.group?.state.electionAtMs, resume }
        : undefined;
    const response =
      leader === undefined
        ? errorsReply(500, 'local node not active but active cluster node not found')
        : redirectReply(307, leader.url + wire.target);
    return { kind: 'response', response };
  };
  return resume();
}

function knownLeader({ world, state }: FakeNode): FakeNode | undefined {
  return world.nodes.find(({ id }) => id === state.knows);
}
