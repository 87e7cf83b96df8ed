import type { FakeNode } from '../../cluster/world.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { jsonReply, textReply } from '../../wire/reply.ts';
import { errorResponse } from '../../wire/server-error.ts';

/** Vault only. Needs no token, and is not audited. */
export function replicationStatus({ state, initialized, world }: FakeNode, wire: WireRequest): WireResponse {
  if (!initialized || state.sealed) throw errorResponse('Vault is sealed', 503);
  if (wire.method !== 'GET') throw errorResponse('unsupported operation', 405);
  return jsonReply(
    200,
    struct({
      request_id: world.random.uuid(),
      lease_id: '',
      renewable: false,
      lease_duration: 0,
      data: { mode: 'disabled' },
      wrap_info: null,
      warnings: null,
      auth: null,
      mount_type: '',
    }),
  );
}

const flags = '{"feature_flags":null}\n';

/** Vault only, and also served while sealed. Methods other than GET get an error and the flags in one body. */
export function featureFlags(_node: FakeNode, wire: WireRequest): WireResponse {
  return wire.method === 'GET' ? textReply(200, flags) : textReply(405, `{"errors":[]}\n${flags}`);
}

/** Vault only. A Shamir seal is always healthy. */
export function sealBackendStatus({ facts }: FakeNode): WireResponse {
  const backends = [
    struct({ name: 'shamir', ...(facts.vault2 && { configured: true, disabled: false }), healthy: true }),
  ];
  return jsonReply(200, struct({ healthy: true, backends, fully_wrapped: true }));
}
