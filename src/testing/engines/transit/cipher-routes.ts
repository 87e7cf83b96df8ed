import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { type CipherItem, checkContexts, emptyItem, readCipherBatch } from './cipher-batch.ts';
import { cipherOptions, type Direction } from './cipher-options.ts';
import { type CipherOptions, decryptWithKey, encryptWithKey } from './encrypt-with-key.ts';
import { findKey } from './find-key.ts';
import { batchResponse, singleResponse } from './item-results.ts';
import { attempt, KeyFailure } from './key-failure.ts';
import { isSent } from './request-input.ts';
import { putKey, storedKey, type TransitKey } from './transit-key.ts';
import { upsertKey } from './upsert-key.ts';

type Named = { readonly name: string };

const itemFields = {
  context: 'string',
  associated_data: 'string',
  nonce: 'string',
  padding_scheme: 'string',
  batch_input: 'any',
  partial_failure_response_code: 'int',
} as const;

const encryptFields = {
  ...itemFields,
  plaintext: 'string',
  key_version: 'int',
  type: 'string',
  convergent_encryption: 'bool',
  iv: 'string',
} as const;

const decryptFields = { ...itemFields, ciphertext: 'string' } as const;

interface SingleInput {
  readonly plaintext?: string;
  readonly ciphertext?: string;
  readonly context?: string;
  readonly associated_data?: string;
  readonly nonce?: string;
  readonly padding_scheme?: string;
  readonly key_version?: number;
  readonly batch_input?: Json;
  readonly partial_failure_response_code?: number;
}

function encrypt(
  call: Call<
    SingleInput & { readonly type?: string; readonly convergent_encryption?: boolean; readonly iv?: string },
    Named
  >,
): LogicalResponse {
  const { input, params, core, storage } = call;
  checkName(params.name);
  if (input.iv) throw new UnsupportedByFake('iv of transit/encrypt');
  const items = itemsOf(call, 'plaintext');
  checkContexts(items);
  const known = findKey(call, params.name);
  const key = known ?? upsertKey(call, params.name, items[0]?.context !== '');
  const results = each(call, items, key, 'encrypt', (item, options) => {
    const encrypted = encryptWithKey(key, item.keyVersion, item.plaintext, options, core.random);
    return { ciphertext: encrypted.ciphertext, key_version: encrypted.version };
  });
  const undone = known === undefined && !isSent(input.batch_input) && core.facts.flavor === 'openbao-2.6';
  if (undone && results[0] instanceof KeyFailure) {
    putKey(storage, { ...key, unlisted: true, firstIsLost: true });
  }
  return respond(call, items, results, failure => ({ error: failure.text }));
}

function decrypt(call: Call<SingleInput, Named>): LogicalResponse {
  checkName(call.params.name);
  const items = itemsOf(call, 'ciphertext');
  checkContexts(items);
  const key = findKey(call, call.params.name);
  if (key === undefined) throw errorResponse('encryption key not found');
  const results = each(call, items, key, 'decrypt', (item, options) => ({
    plaintext: decryptWithKey(key, item.ciphertext, options),
  }));
  return respond(call, items, results, failure => ({ plaintext: '', error: failure.text }));
}

/** The items of a batch, or the single item of a request. */
function itemsOf(call: Call<SingleInput, Named>, needed: 'plaintext' | 'ciphertext'): readonly CipherItem[] {
  const { input, core } = call;
  if (isSent(input.batch_input)) return readCipherBatch(input.batch_input, needed, core.facts);
  const value = input[needed];
  if (value === undefined || (needed === 'ciphertext' && value === '')) {
    throw errorResponse(`missing ${needed} to ${needed === 'plaintext' ? 'en' : 'de'}crypt`);
  }
  return [
    {
      ...emptyItem,
      [needed]: value,
      context: input.context ?? '',
      associatedData: input.associated_data ?? '',
      nonce: input.nonce ?? '',
      padding: input.padding_scheme ?? '',
      keyVersion: input.key_version ?? 0,
    },
  ];
}

function each(
  { core }: Pick<Call, 'core'>,
  items: readonly CipherItem[],
  key: TransitKey,
  direction: Direction,
  work: (item: CipherItem, options: CipherOptions) => JsonObject,
): readonly (JsonObject | KeyFailure)[] {
  return items.map((item, index) =>
    attempt(() => work(item, cipherOptions(item, index, key, direction, core.facts))),
  );
}

function respond(
  call: Call<SingleInput, Named>,
  items: readonly CipherItem[],
  results: readonly (JsonObject | KeyFailure)[],
  failed: (failure: KeyFailure) => JsonObject,
): LogicalResponse {
  const { input } = call;
  if (!isSent(input.batch_input)) return singleResponse(results);
  const failures = results.filter(result => result instanceof KeyFailure);
  const references = items.map(item => item.reference);
  const { status, warnings } = batchStatus(failures, results.length, input.partial_failure_response_code);
  return {
    ...batchResponse(results, references, failed),
    ...(status !== undefined && { status }),
    warnings,
  };
}

/** The status of a batch with failures. The caller can choose it, unless all items failed. */
function batchStatus(
  failures: readonly KeyFailure[],
  total: number,
  requested: number | undefined,
): { readonly status: number | undefined; readonly warnings: readonly string[] } {
  if (failures.every(failure => failure.quiet)) return { status: undefined, warnings: [] };
  const status = failures.some(failure => !failure.internal && !failure.quiet) ? 400 : 500;
  if (requested === undefined || failures.length === total) return { status, warnings: [] };
  if (requested === 0) {
    const name = 'partial_failure_response_code';
    const warning = `invalid HTTP response code override from ${name}, reverting to ${status}`;
    return { status, warnings: [warning] };
  }
  // For such a status, the server's HTTP library panics and the connection is reset.
  if (requested < 100 || requested > 999)
    throw new UnsupportedByFake(`partial_failure_response_code ${requested}`);
  return { status: requested, warnings: [] };
}

export const cipherRoutes: RouteTable = endpoints({
  'POST /{+transit}/encrypt/{name}': {
    fields: encryptFields,
    fieldsOnly: { nonce: vaultFlavors, padding_scheme: vaultFlavors, iv: vaultFlavors },
    exists: ({ storage, params }) => storedKey(storage, params.name) !== undefined,
    run: encrypt,
  },
  'POST /{+transit}/decrypt/{name}': {
    fields: decryptFields,
    fieldsOnly: { nonce: vaultFlavors, padding_scheme: vaultFlavors },
    run: decrypt,
  },
});
