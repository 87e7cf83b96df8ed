import { hasOtherSeal, otherSealText } from '../../cluster/seal-migration.ts';
import { addUnsealPart, dropUnsealParts } from '../../cluster/unseal.ts';
import type { FakeNode } from '../../cluster/world.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { parseRawBody } from '../../wire/parse-body.ts';
import { jsonReply } from '../../wire/reply.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { sealStatus } from '../status/seal-status.ts';

export function getSealStatus(node: FakeNode): WireResponse {
  // Vault rereads the stored seal only after a restore, and when it becomes active. OpenBao's standbys also reread it during a migration.
  const { state, world } = node;
  const readsStored = state.hasReadOtherSeal || (world.facts.openbao && !state.sealed);
  if (readsStored && hasOtherSeal(node)) throw errorResponse(otherSealText(node), 500);
  return sealStatusReply(node);
}

function sealStatusReply(node: FakeNode): WireResponse {
  return jsonReply(200, sealStatus(node));
}

export function unseal(node: FakeNode, wire: WireRequest): WireResponse {
  const { state } = node;
  const body = parseRawBody(
    wire.body,
    'UnsealRequest',
    { key: 'string', reset: 'bool', migrate: 'bool' },
    node.facts,
  );
  if (body['reset'] === true) {
    if (!state.sealed) throw errorResponse('vault is unsealed');
    dropUnsealParts(node);
    return sealStatusReply(node);
  }
  const text = (body['key'] ?? '') as string;
  if (text === '')
    throw errorResponse("'key' must be specified in request body as JSON, or 'reset' set to true");
  const part = decodeKeyPart(text);
  if (part === undefined) throw errorResponse("'key' must be a valid hex or base64 string");
  if (state.removed) throw errorResponse('node was removed from a HA cluster', 500);
  if (!node.initialized) throw errorResponse('Vault is not initialized');
  if (body['migrate'] === true && !state.migration)
    throw errorResponse("can't perform a seal migration, no migration seal found", 500);
  if (body['migrate'] !== true && state.migration)
    throw errorResponse('migrate option not provided and seal migration is pending', 500);
  if (!state.sealed) return sealStatusReply(node);
  if (part.length < 16) throw errorResponse('invalid key: key is shorter than minimum 16 bytes');
  if (part.length > 33) throw errorResponse('invalid key: key is longer than maximum 33 bytes');
  addUnsealPart(node, part);
  return sealStatusReply(node);
}

/** Tries hex first, then base64 if it is not hex or has another length than a share. */
export function decodeKeyPart(text: string): Uint8Array | undefined {
  const isHex = /^([0-9a-fA-F]{2})+$/.test(text);
  const fromHex = isHex ? Buffer.from(text, 'hex') : undefined;
  if (fromHex && fromHex.length >= 16 && fromHex.length <= 33) return fromHex;
  const isBase64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text);
  return isBase64 ? Buffer.from(text, 'base64') : undefined;
}
