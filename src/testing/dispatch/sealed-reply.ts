import type { FakeNode } from '../cluster/world.ts';
import { namespaceHeader } from '../server/namespace-target.ts';
import { readRequest } from '../server/read-request.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorReply, errorsReply } from '../wire/reply.ts';
import { ErrorResponse } from '../wire/server-error.ts';
import { parseGoBool } from '../wire/weak-decode.ts';

/**
 * Responds to a request to a sealed server. OpenBao parses the complete request first, 2.7 only when initialized.
 * Otherwise only the `list` parameter is checked.
 */
export function sealedReply(node: FakeNode, wire: WireRequest, path: string): WireResponse {
  const { facts } = node;
  const reads = facts.openbao && (node.initialized || facts.flavor === 'openbao-2.6');
  if (facts.openbao && namespaceHeader(wire) !== '') return errorsReply(404, 'namespace not found');
  try {
    if (reads && wire.method !== 'OPTIONS')
      readRequest(wire, path, path.startsWith('sys/storage/raft/snapshot'), facts);
    else checkList(wire);
  } catch (error) {
    if (error instanceof ErrorResponse) return errorReply(error);
    throw error;
  }
  return errorsReply(503, 'Vault is sealed');
}

function checkList({ method, target }: WireRequest): void {
  const mark = target.indexOf('?');
  if (method !== 'GET' || mark === -1) return;
  const list = new URLSearchParams(target.slice(mark + 1)).get('list') ?? '';
  if (list !== '' && parseGoBool(list) === undefined) throw new ErrorResponse(400, null);
}
