import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { findKey } from './find-key.ts';
import { hmacAlgorithm, hmacVersion, hmacWithKey } from './hmac-with-key.ts';
import { batchResponse, singleResponse } from './item-results.ts';
import { attempt, base64OrFail, KeyFailure, orErrorResponse } from './key-failure.ts';
import { inputFailure, isSent, replacedByPath } from './request-input.ts';
import { readTextBatch, type TextItem } from './text-batch.ts';

interface HmacInput {
  readonly input?: string;
  readonly algorithm?: string;
  readonly key_version?: number;
  readonly batch_input?: Json;
}

function hmac(call: Call<HmacInput, { readonly name: string }>, urlAlgorithm: string): LogicalResponse {
  const { input, params, core } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse('encryption key not found');
  const version = orErrorResponse(() => hmacVersion(key, input.key_version ?? 0));
  const name = urlAlgorithm || (input.algorithm ?? 'sha2-256');
  const algorithm = orErrorResponse(() => hmacAlgorithm(name, core.facts));
  const isBatch = isSent(input.batch_input);
  const items: readonly TextItem[] = isSent(input.batch_input)
    ? readTextBatch(input.batch_input, 'batchRequestHMACItem', core.facts)
    : [input.input === undefined ? {} : { input: input.input }];
  const { openbao } = core.facts;
  // Vault uses the same struct for verify, so a batch result includes `valid`, which only verify sets.
  const valid = !openbao && isBatch ? { valid: false } : {};
  const results = items.map(item =>
    attempt(() => {
      if (item['input'] === undefined) throw new KeyFailure('missing input for HMAC');
      const bytes = base64OrFail(item['input'], inputFailure);
      return { hmac: hmacWithKey(key, version, algorithm, bytes), ...valid };
    }),
  );
  const warnings = replacedByPath(call, 'urlalgorithm');
  if (!isBatch) return { ...singleResponse(results), warnings };
  const references = items.map(item => item['reference'] ?? '');
  return {
    ...batchResponse(results, references, failure => ({ ...valid, error: failure.text })),
    warnings,
  };
}

const fields = {
  input: 'string',
  algorithm: 'string',
  key_version: 'int',
  batch_input: 'any',
  urlalgorithm: 'string',
} as const;

export const hmacRoutes: RouteTable = endpoints({
  'POST /{+transit}/hmac/{name}': { fields, run: call => hmac(call, '') },
  'POST /{+transit}/hmac/{name}/{urlalgorithm}': {
    fields,
    run: call => hmac(call, call.params.urlalgorithm),
  },
});
