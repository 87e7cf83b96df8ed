import { raftIndex } from '../cluster/applied-write.ts';
import type { FakeNode } from '../cluster/world.ts';
import { isHelpRequest } from '../server/read-request.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply } from '../wire/reply.ts';

/**
 * Handles `X-Vault-Index` and `X-Vault-Inconsistent` (OpenBao 2.7). Returns an error response, `forward` to forward
 * the request to the active node, or `undefined` if this node has applied the required writes.
 */
export function wantedIndex(node: FakeNode, wire: WireRequest): WireResponse | 'forward' | undefined {
  const { 'x-vault-index': index, 'x-vault-inconsistent': otherwise } = wire.headers;
  if (index === undefined && otherwise === undefined) return undefined;
  if (!node.facts.sendsRaftIndex || isHelpRequest(wire)) return undefined;
  if (otherwise !== undefined && otherwise !== 'fail' && otherwise !== 'forward-active-node')
    return errorsReply(400, 'unknown value for "X-Vault-Inconsistent" header');
  const wanted = index ? readIndex(index) : {};
  if (wanted === undefined) return errorsReply(400, 'failed to decode "X-Vault-Index"');
  const { group, state } = node;
  if (group === undefined || state.sealed || node.isActive || node.world.storageType !== 'raft')
    return undefined;
  if (wanted.cluster !== group.cluster().id || !/^\d+$/.test(wanted.value ?? '')) return undefined;
  if (BigInt(wanted.value as string) <= BigInt(raftIndex(node))) return undefined;
  if (otherwise === 'forward-active-node') return 'forward';
  const response = errorsReply(429);
  return { ...response, headers: [...response.headers, ['Retry-After', '1']] };
}

interface Index {
  readonly cluster?: string;
  readonly value?: string;
}

/** Base64 of an object whose members are strings. */
function readIndex(text: string): Index | undefined {
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text) || text.length % 4 !== 0) return undefined;
  try {
    const index = JSON.parse(Buffer.from(text, 'base64').toString()) as Index | null;
    if (typeof index !== 'object') return undefined;
    const { cluster = '', value = '' } = index ?? {};
    return typeof cluster === 'string' && typeof value === 'string' ? { cluster, value } : undefined;
  } catch {
    return undefined;
  }
}
