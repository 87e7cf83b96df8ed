import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { findKey } from './find-key.ts';
import { batchResponse, singleResponse } from './item-results.ts';
import { attempt, base64OrFail, KeyFailure } from './key-failure.ts';
import { inputFailure, isSent, replacedByPath } from './request-input.ts';
import {
  checkNoHash,
  checkPure,
  checkSigns,
  contextOf,
  type SignInput,
  signSettings,
} from './sign-options.ts';
import { signWithKey } from './sign-with-key.ts';
import { readTextBatch, type TextItem } from './text-batch.ts';
import { verify } from './verify.ts';

type Named = { readonly name: string };

type Input = SignInput & {
  readonly input?: string;
  readonly context?: string;
  readonly key_version?: number;
  readonly batch_input?: Json;
  readonly signature_context?: string;
};

function sign(call: Call<Input, Named>, urlAlgorithm: string): LogicalResponse {
  const { input, params, core } = call;
  const { facts } = core;
  checkName(params.name);
  if (input.signature_context) throw new UnsupportedByFake('signature_context of transit/sign');
  const { key, ...settings } = signSettings(input, urlAlgorithm, facts, () => {
    const found = findKey(call, params.name);
    if (found === undefined) throw errorResponse('signing key not found');
    checkSigns(found, 'signing');
    return found;
  });
  checkNoHash(key, settings, facts);
  const isBatch = isSent(input.batch_input);
  const items: readonly TextItem[] = isSent(input.batch_input)
    ? readTextBatch(input.batch_input, 'batchRequestSignItem', facts)
    : [{ input: input.input ?? '', context: input.context ?? '' }];
  const results = items.map(item =>
    attempt(() => {
      if (item['input'] === undefined) throw new KeyFailure('missing input');
      const before = facts.openbao ? inputFailure : 'unable to decode input: ';
      const bytes = base64OrFail(item['input'], before);
      checkPure(key, settings, facts);
      const context = contextOf(item['context'] ?? '');
      const signed = signWithKey(key, input.key_version ?? 0, bytes, { ...settings, context }, core.random);
      return {
        signature: signed.signature,
        key_version: signed.version,
        ...(signed.publicKey !== undefined && { [isBatch ? 'publickey' : 'public_key']: signed.publicKey }),
      };
    }),
  );
  const warnings = replacedByPath(call, 'urlalgorithm');
  if (!isBatch) return { ...singleResponse(results), warnings };
  const references = items.map(item => item['reference'] ?? '');
  const failed = (failure: KeyFailure) => ({ key_version: 0, error: failure.text });
  return { ...batchResponse(results, references, failed), warnings };
}

const signFields = {
  input: 'string',
  context: 'string',
  hash_algorithm: 'string',
  algorithm: 'string',
  urlalgorithm: 'string',
  marshaling_algorithm: 'string',
  prehashed: 'bool',
  salt_length: 'string',
  signature_algorithm: 'string',
  signature_context: 'string',
  batch_input: 'any',
} as const;

const signSpec = {
  fields: { ...signFields, key_version: 'int' },
  fieldsOnly: { signature_context: vaultFlavors },
} as const;
const verifySpec = {
  fields: { ...signFields, signature: 'string', hmac: 'string', cmac: 'string', mac_length: 'int' },
  fieldsOnly: { signature_context: vaultFlavors, cmac: vaultFlavors, mac_length: vaultFlavors },
} as const;

export const signRoutes: RouteTable = endpoints({
  'POST /{+transit}/sign/{name}': { ...signSpec, run: call => sign(call, '') },
  'POST /{+transit}/sign/{name}/{urlalgorithm}': {
    ...signSpec,
    run: call => sign(call, call.params.urlalgorithm),
  },
  'POST /{+transit}/verify/{name}': { ...verifySpec, run: call => verify(call, '') },
  'POST /{+transit}/verify/{name}/{urlalgorithm}': {
    ...verifySpec,
    run: call => verify(call, call.params.urlalgorithm),
  },
});
