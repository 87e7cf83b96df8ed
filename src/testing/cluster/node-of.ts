import type { Call } from '../endpoint/engine.ts';
import type { ServerCore } from '../server/server-core.ts';
import type { FakeNode } from './world.ts';

/** The node that serves a call, for endpoints that need more than their own storage. */
export function nodeOf(call: Pick<Call, 'node'>): FakeNode {
  return call.node as FakeNode;
}

export function coreOf(call: Pick<Call, 'core'>): ServerCore {
  return call.core as ServerCore;
}
