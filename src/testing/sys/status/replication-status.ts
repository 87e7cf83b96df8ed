import type { FakeNode } from '../../cluster/world.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { jsonReply } from '../../wire/reply.ts';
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
