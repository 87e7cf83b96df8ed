import type { FakeNode } from '../../cluster/world.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { WireResponse } from '../../wire/message.ts';
import { jsonReply } from '../../wire/reply.ts';

/** Vault only. A Shamir seal is always healthy. */
export function sealBackendStatus({ facts }: FakeNode): WireResponse {
  const backends = [
    struct({ name: 'shamir', ...(facts.vault2 && { configured: true, disabled: false }), healthy: true }),
  ];
  return jsonReply(200, struct({ healthy: true, backends, fully_wrapped: true }));
}
