import type { FakeNode } from '../../cluster/world.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { textReply } from '../../wire/reply.ts';

const flags = '{"feature_flags":null}\n';

/** Vault only, also sealed. Methods other than GET get two answers in one. */
export function featureFlags(_node: FakeNode, wire: WireRequest): WireResponse {
  return wire.method === 'GET' ? textReply(200, flags) : textReply(405, `{"errors":[]}\n${flags}`);
}
