import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { findKey } from './find-key.ts';
import { hmacAlgorithm, isHmacOfKey } from './hmac-with-key.ts';
import { batchResponse, singleResponse } from './item-results.ts';
import { attempt, base64OrFail, KeyFailure, orErrorResponse } from './key-failure.ts';
import { inputFailure, isSent, replacedByPath } from './request-input.ts';
import {
  checkNoHash,
  checkSigns,
  type SignInput,
  signHash,
  signSettings,
  verifyParts,
} from './sign-options.ts';
import { verifyWithKey } from './sign-with-key.ts';
import { readTextBatch, type TextItem } from './text-batch.ts';

type VerifyInput = SignInput & {
  readonly input?: string;
  readonly context?: string;
  readonly signature?: string;
  readonly hmac?: string;
  readonly cmac?: string;
  readonly batch_input?: Json;
  readonly signature_context?: string;
};

type VerifyCall = Call<VerifyInput, { readonly name: string }>;
type Kind = 'signature' | 'hmac';

export function verify(call: VerifyCall, urlAlgorithm: string): LogicalResponse {
  const { input, params, core } = call;
  const { openbao } = core.facts;
  checkName(params.name);
  if (input.cmac || input.signature_context) throw new UnsupportedByFake('cmac and signature_context');
  const { items, kind } = itemsOf(call);
  const check = kind === 'hmac' ? hmacCheck(call, urlAlgorithm) : signatureCheck(call, urlAlgorithm);
  const isBatch = isSent(input.batch_input);
  // In a batch, OpenBao leaves out `valid` for an HMAC if it is false.
  const shown = (valid: boolean) => (isBatch && openbao && kind === 'hmac' && !valid ? {} : { valid });
  const results = items.map(item => attempt(() => shown(check(item))));
  const warnings = replacedByPath(call, 'urlalgorithm');
  if (!isBatch) return { ...singleResponse(results), warnings };
  const references = items.map(item => item['reference'] ?? '');
  const failed = (failure: KeyFailure) => ({ ...shown(false), error: failure.text });
  return { ...batchResponse(results, references, failed), warnings };
}

function itemsOf({ input, core }: VerifyCall): { readonly items: readonly TextItem[]; readonly kind: Kind } {
  const { openbao } = core.facts;
  if (!isSent(input.batch_input)) {
    const { input: text = '', context = '', signature, hmac } = input;
    if (signature !== undefined) return { items: [{ input: text, context, signature }], kind: 'signature' };
    if (hmac !== undefined) return { items: [{ input: text, context, hmac }], kind: 'hmac' };
    throw errorResponse(
      openbao
        ? "neither a 'signature' nor an 'hmac' were given to verify"
        : "missing one of 'signature', 'hmac' or 'cmac' arguments to verify",
    );
  }
  const items = readTextBatch(input.batch_input, 'batchRequestVerifyItem', core.facts);
  const having = (kind: string) => items.filter(item => item[kind] !== undefined).length;
  if (having('cmac') > 0 && !openbao) throw new UnsupportedByFake('cmac of transit/verify');
  const [signatures, hmacs] = [having('signature'), having('hmac')];
  if (signatures === 0 && hmacs === 0) {
    throw errorResponse(
      `no batch_input elements have 'signature'${openbao ? " or 'hmac'" : ", 'hmac' or 'cmac'"}`,
    );
  }
  if (signatures > 0 && hmacs > 0) {
    throw errorResponse(
      openbao
        ? "elements of batch_input must all provide 'signature' or all provide 'hmac'"
        : "elements of batch_input must all provide either 'signature', 'hmac' or 'cmac'",
    );
  }
  const kind = signatures > 0 ? 'signature' : 'hmac';
  if (Math.max(signatures, hmacs) < items.length) {
    throw errorResponse(`some elements of batch_input are missing '${kind}'`);
  }
  return { items, kind };
}

function signatureCheck(call: VerifyCall, urlAlgorithm: string): (item: TextItem) => boolean {
  const { facts } = call.core;
  const { key, ...settings } = signSettings(call.input, urlAlgorithm, facts, () => {
    const found = findKey(call, call.params.name);
    if (found === undefined) throw errorResponse('signature verification key not found');
    checkSigns(found, facts.openbao ? 'verification' : 'signing');
    return found;
  });
  checkNoHash(key, settings, facts);
  return item => {
    if (item['input'] === undefined && facts.openbao) throw new KeyFailure('missing input');
    const parts = { input: item['input'] ?? '', context: item['context'] ?? '' };
    const { input, context } = verifyParts(parts, key, settings, facts);
    return verifyWithKey(key, item['signature'] as string, input, { ...settings, context });
  };
}

function hmacCheck(call: VerifyCall, urlAlgorithm: string): (item: TextItem) => boolean {
  const { input, core } = call;
  const { facts } = core;
  if (facts.flavor === 'openbao-2.7') signHash(input, urlAlgorithm, facts);
  const key = findKey(call, call.params.name);
  if (key === undefined) throw errorResponse('encryption key not found');
  const name = facts.openbao
    ? signHash(input, urlAlgorithm, facts).name
    : urlAlgorithm || (input.hash_algorithm ?? input.algorithm ?? 'sha2-256');
  const algorithm = orErrorResponse(() => hmacAlgorithm(name, facts));
  return item => {
    if (item['input'] === undefined) throw new KeyFailure('missing input');
    return isHmacOfKey(key, item['hmac'] as string, algorithm, base64OrFail(item['input'], inputFailure));
  };
}
