import type { FakeNode } from '../../cluster/world.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { textReply } from '../../wire/reply.ts';

const flags = '{"feature_flags":null}\n';

/** Vault only, and also served while sealed. Methods other than GET get an error and the flags in one body. */
export function featureFlags(_node: FakeNode, wire: WireRequest): WireResponse {
  return wire.method === 'GET' ? textReply(200, flags) : textReply(405, `{"errors":[]}\n${flags}`);
}
