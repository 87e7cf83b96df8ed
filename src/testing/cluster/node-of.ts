import type { Call } from '../endpoint/engine.ts';
import type { ServerCore } from '../server/server-core.ts';
import type { FakeNode } from './world.ts';

/** The server that answers a call. Only `sys/` endpoints may use it. */
export function nodeOf(call: Pick<Call, 'node'>): FakeNode {
  return call.node as FakeNode;
}

export function coreOf(call: Pick<Call, 'core'>): ServerCore {
  return call.core as ServerCore;
}
