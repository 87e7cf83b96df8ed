import type { Call } from '../../endpoint/engine.ts';
import { type ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { isUpsertOff } from './key-config.ts';
import { orErrorResponse } from './key-failure.ts';
import { isKeyType, type KeyTypeName, keyType } from './key-types.ts';
import { newKey } from './new-key.ts';
import { putKey, type TransitKey } from './transit-key.ts';

/** Creates a missing key for an encryption. It is derived if the request has a context. */
export function upsertKey(
  {
    input,
    core,
    storage,
    request,
  }: Call<{
    readonly type?: string;
    readonly convergent_encryption?: boolean;
  }>,
  name: string,
  derived: boolean,
): TransitKey {
  const { type = 'aes256-gcm96', convergent_encryption: convergent = false } = input;
  if (request.operation !== 'create') throw errorResponse('encryption key not found');
  if (convergent && !derived) {
    throw errorResponse('convergent encryption requires derivation to be enabled, so context is required');
  }
  const { facts } = core;
  if (!isUpsertType(type, facts.openbao) || !isKeyType(type, facts.flavor))
    throw unknownType(type, facts.openbao, isUpsertOff(storage));
  if (isUpsertOff(storage)) throw errorResponse('encryption key not found');
  if (derived && !keyType(type).derivation) {
    throw multiErrorResponse(
      `key derivation and convergent encryption not supported for keys of type ${type}`,
    );
  }
  const key = orErrorResponse(() => newKey({ name, type, derived, convergent }, core.now(), core.random));
  putKey(storage, key);
  return key;
}

function isUpsertType(type: string, openbao: boolean): type is KeyTypeName {
  return (
    /^(aes128-gcm96|aes256-gcm96|x?chacha20-poly1305)$/.test(type) || (!openbao && /^rsa-\d+$/.test(type))
  );
}

function unknownType(type: string, openbao: boolean, off: boolean): ErrorResponse {
  if (/^ecdsa-p(256|384|521)$/.test(type))
    return errorResponse(`key type ${type} not supported for this operation`);
  if (type === 'managed_key' && !openbao) {
    if (off) return errorResponse('encryption key not found');
    return multiErrorResponse('managed keys are supported within enterprise edition only');
  }
  return errorResponse(`unknown key type ${type}`);
}
