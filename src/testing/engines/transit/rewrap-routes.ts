import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { type CipherItem, checkContexts, emptyItem } from './cipher-batch.ts';
import { cipherOptions } from './cipher-options.ts';
import { decryptWithKey, encryptWithKey } from './encrypt-with-key.ts';
import { findKey } from './find-key.ts';
import { batchResponse, singleResponse } from './item-results.ts';
import { attempt, base64OrFail, KeyFailure, orErrorResponse } from './key-failure.ts';
import { keyType } from './key-types.ts';
import { isSent } from './request-input.ts';
import { readTextBatch } from './text-batch.ts';
import type { TransitKey } from './transit-key.ts';

type Named = { readonly name: string };

interface RewrapInput {
  readonly ciphertext?: string;
  readonly context?: string;
  readonly nonce?: string;
  readonly key_version?: number;
  readonly decrypt_padding_scheme?: string;
  readonly encrypt_padding_scheme?: string;
  readonly batch_input?: Json;
}

type RewrapItem = CipherItem & { readonly encryptPadding: string };

function rewrap(call: Call<RewrapInput, Named>): LogicalResponse {
  const { input, params } = call;
  checkName(params.name);
  const items = itemsOf(call);
  checkContexts(items);
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse('encryption key not found');
  const results = items.map(item => attempt(() => rewrapItem(call, key, item)));
  if (!isSent(input.batch_input)) return singleResponse(results);
  // An internal error fails the entire batch.
  const broken = results.find(result => result instanceof KeyFailure && result.internal);
  if (broken instanceof KeyFailure) throw broken.toErrorResponse();
  const references = items.map(item => item.reference);
  return batchResponse(results, references, failure => ({ error: failure.text }));
}

function itemsOf({ input, core }: Call<RewrapInput, Named>): readonly RewrapItem[] {
  if (isSent(input.batch_input)) {
    return readTextBatch(input.batch_input, 'struct', core.facts).map(item => ({
      ...emptyItem,
      ciphertext: item['ciphertext'] ?? '',
      context: item['context'] ?? '',
      nonce: item['nonce'] ?? '',
      reference: item['reference'] ?? '',
      padding: item['decrypt_padding_scheme'] ?? '',
      encryptPadding: item['encrypt_padding_scheme'] ?? '',
      keyVersion: Number(item['key_version'] ?? 0),
    }));
  }
  if (!input.ciphertext) throw errorResponse('missing ciphertext to decrypt');
  return [
    {
      ...emptyItem,
      ciphertext: input.ciphertext,
      context: input.context ?? '',
      nonce: input.nonce ?? '',
      padding: input.decrypt_padding_scheme ?? '',
      encryptPadding: input.encrypt_padding_scheme ?? '',
      keyVersion: input.key_version ?? 0,
    },
  ];
}

function rewrapItem({ core }: Call<RewrapInput, Named>, key: TransitKey, item: RewrapItem): JsonObject {
  const plaintext = decryptWithKey(key, item.ciphertext, cipherOptions(item, 0, key, 'rewrap', core.facts));
  const options = { ...item, nonce: '', padding: item.encryptPadding };
  const encrypted = encryptWithKey(
    key,
    item.keyVersion,
    plaintext,
    cipherOptions(options, 0, key, 'encrypt', core.facts),
    core.random,
  );
  return { ciphertext: encrypted.ciphertext, key_version: encrypted.version };
}

interface DataKeyInput {
  readonly context?: string;
  readonly nonce?: string;
  readonly bits?: number;
  readonly key_version?: number;
  readonly associated_data?: string;
  readonly padding_scheme?: string;
}

function dataKey(call: Call<DataKeyInput, Named & { readonly plaintext: string }>): LogicalResponse {
  const { input, params, core } = call;
  checkName(params.name);
  const { openbao } = core.facts;
  const shown = params.plaintext === 'plaintext';
  const badPath =
    shown || params.plaintext === 'wrapped'
      ? undefined
      : errorResponse("Invalid path, must be 'plaintext' or 'wrapped'");
  if (badPath && openbao) throw badPath;
  for (const name of ['context', 'nonce'] as const) {
    if (!(decodeBase64(input[name] ?? '') instanceof Uint8Array)) {
      throw errorResponse(`failed to base64-decode ${name}`);
    }
  }
  const { bits = 256 } = input;
  const badLength = ![128, 256, 512].includes(bits);
  if (badLength && !openbao) throw errorResponse('invalid bit length');
  if (badPath) throw badPath;
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse('encryption key not found');
  if (badLength) throw errorResponse('invalid bit length');
  if (input.nonce) throw multiErrorResponse('provided nonce not allowed for this key');
  if (input.associated_data && !keyType(key.type).aead) {
    throw errorResponse(`'associated_data' provided for non-AEAD cipher suite ${key.type}`);
  }
  const plaintext = core.random.bytes(bits / 8).toBase64();
  const encrypted = orErrorResponse(() =>
    encryptWithKey(
      key,
      input.key_version ?? 0,
      plaintext,
      {
        context: base64OrFail(input.context ?? ''),
        associatedData: input.associated_data ?? '',
        pkcs1: input.padding_scheme === 'pkcs1v15',
      },
      core.random,
    ),
  );
  return {
    data: { ciphertext: encrypted.ciphertext, key_version: encrypted.version, ...(shown && { plaintext }) },
  };
}

export const rewrapRoutes: RouteTable = endpoints({
  'POST /{+transit}/rewrap/{name}': {
    fields: {
      ciphertext: 'string',
      context: 'string',
      nonce: 'string',
      key_version: 'int',
      decrypt_padding_scheme: 'string',
      encrypt_padding_scheme: 'string',
      batch_input: 'any',
    },
    fieldsOnly: {
      decrypt_padding_scheme: vaultFlavors,
      encrypt_padding_scheme: vaultFlavors,
      nonce: vaultFlavors,
    },
    run: rewrap,
  },
  'POST /{+transit}/datakey/{plaintext}/{name}': {
    fields: {
      context: 'string',
      nonce: 'string',
      bits: 'int',
      key_version: 'int',
      associated_data: 'string',
      padding_scheme: 'string',
    },
    fieldsOnly: {
      nonce: vaultFlavors,
      padding_scheme: vaultFlavors,
      associated_data: ['openbao-2.7', 'openbao-2.6'],
    },
    run: dataKey,
  },
});
