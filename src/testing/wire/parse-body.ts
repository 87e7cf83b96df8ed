import { isRecord } from '../../core/json.ts';
import type { Facts } from './flavor.ts';
import { GoSyntaxError, parseGoJson, TooComplex } from './go-json-parse.ts';
import type { Json, JsonObject } from './json.ts';
import { anyNames } from './null-prototype.ts';
import { type ErrorResponse, errorResponse } from './server-error.ts';
import { Texts } from './weak-decode.ts';

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** The largest body that the servers accept. */
export const maxBodyBytes: number = 32 * 1024 * 1024;
const tooLarge = errorResponse('http: request body too large', 413);

/** The members of the body of a request to a mounted engine. An empty body has none. */
export function parseLogicalBody(body: Uint8Array, contentType: string, facts: Facts): JsonObject {
  if (body.length === 0) return {};
  const text = utf8.decode(body);
  if (contentType.startsWith('application/x-www-form-urlencoded') && !/^\s*[{[]/.test(text)) {
    return formMembers(text);
  }
  if (text.trim() === '') return {};
  const start = facts.openbao
    ? 'failed to decode JSON input'
    : 'error parsing JSON: failed to parse JSON input';
  const value = readJson(body, text, facts, start);
  if (isObject(value)) return value;
  if (value === null) return {};
  throw errorResponse(
    `${start}: json: cannot unmarshal ${kindOf(value)} into Go value of type map[string]interface {}`,
  );
}

/** OpenBao rejects an oversized body before anything else, whereas Vault rejects it only when it reaches the end. */
function readJson(body: Uint8Array, text: string, facts: Facts, start: string): Json {
  let value: Json;
  try {
    value = parseGoJson(text, facts.jsonDialect);
  } catch (error) {
    if (!(error instanceof GoSyntaxError)) throw error;
    if (isCut(error, body)) throw tooLarge;
    if (error.byCheck) throw errorResponse(error.text, 500);
    throw errorResponse(error instanceof TooComplex ? error.text : `${start}: ${error.text}`);
  }
  if (body.length > maxBodyBytes) throw tooLarge;
  return value;
}

/** The JSON type that each member must have. Other members are ignored. */
export type RawShape = Readonly<Record<string, 'string' | 'int' | 'bool' | 'strings'>>;

/** Fields without a JSON name. Older decoders report them by their name in Go. */
const goNames: Readonly<Record<string, string>> = {
  'UnsealRequest.key': 'UnsealRequest.Key',
  'UnsealRequest.reset': 'UnsealRequest.Reset',
  'UnsealRequest.migrate': 'UnsealRequest.Migrate',
  'RekeyUpdateRequest.key': 'RekeyUpdateRequest.Key',
  'RekeyUpdateRequest.nonce': 'RekeyUpdateRequest.Nonce',
  'GenerateRootUpdateRequest.key': 'GenerateRootUpdateRequest.Key',
  'GenerateRootUpdateRequest.nonce': 'GenerateRootUpdateRequest.Nonce',
};

/**
 * The members of a body for an endpoint outside the mount table. Names match in any case. `struct` is Go's name of
 * the type. An empty body is `{}` on OpenBao and an error on Vault.
 */
export function parseRawBody(body: Uint8Array, struct: string, shape: RawShape, facts: Facts): JsonObject {
  const start = facts.openbao ? 'failed to decode JSON input' : 'failed to parse JSON input';
  const text = utf8.decode(body);
  if (text.trim() === '') {
    if (facts.openbao) return {};
    throw errorResponse('EOF');
  }
  const value = readJson(body, text, facts, start);
  if (value === null) return {};
  if (!isObject(value)) {
    throw errorResponse(
      `${start}: json: cannot unmarshal ${kindOf(value)} into Go value of type http.${struct}`,
    );
  }
  const result = anyNames<Json>();
  for (const [sent, member] of Object.entries(value)) {
    const name = Object.hasOwn(shape, sent) ? sent : sent.toLowerCase();
    const kind = Object.hasOwn(shape, name) ? shape[name] : undefined;
    if (kind === undefined || member === null || member === undefined) continue;
    const field = `${struct}.${name}`;
    const isV2 = facts.jsonDialect === 'v2';
    const hasJsonName = isV2 || (facts.vault2 && struct === 'GenerateRootUpdateRequest');
    checkKind(member, kind, hasJsonName ? field : (goNames[field] ?? field), start, isV2);
    result[name] = Array.isArray(member) ? member.map(item => item ?? '') : member;
  }
  return result;
}

function checkKind(member: Json, kind: RawShape[string], field: string, start: string, isV2: boolean): void {
  const cannot = (value: Json, type: string, where = `Go struct field ${field}`): ErrorResponse => {
    const shown = type === 'int' ? numberText(value) : kindOf(value);
    return errorResponse(`${start}: json: cannot unmarshal ${shown} into ${where} of type ${type}`);
  };
  if (kind === 'strings') {
    if (!Array.isArray(member)) throw cannot(member, '[]string');
    for (const [index, item] of (member as readonly Json[]).entries()) {
      if (typeof item !== 'string' && item !== null) {
        throw isV2 ? cannot(item, 'string', `${field}.${index}`) : cannot(item, 'string');
      }
    }
  } else if (kind === 'int') {
    if (typeof member !== 'number' || !Number.isInteger(member)) throw cannot(member, 'int');
  } else if (kind === 'bool' ? typeof member !== 'boolean' : typeof member !== 'string') {
    throw cannot(member, kind);
  }
}

/** Vault validates every JSON body, even if no endpoint reads it. Throws an `ErrorResponse`. */
export function checkBody(body: Uint8Array, facts: Facts): void {
  if (facts.openbao || body.length === 0) return;
  const text = utf8.decode(body);
  if (text.trim() === '') return;
  try {
    parseGoJson(text, facts.jsonDialect);
  } catch (error) {
    if (!(error instanceof GoSyntaxError)) throw error;
    if (error.byCheck && !isCut(error, body)) throw errorResponse(error.text, 500);
  }
}

function isCut({ text }: GoSyntaxError, body: Uint8Array): boolean {
  return body.length > maxBodyBytes && text.startsWith('malformed JSON, unclosed');
}

/** The members of a form. The values of a duplicate name are joined with commas. */
function formMembers(text: string): JsonObject {
  if (/;|%(?![0-9A-Fa-f]{2})/.test(text)) throw errorResponse('error parsing form data');
  const form = new URLSearchParams(text);
  return Object.fromEntries([...new Set(form.keys())].map(name => [name, form.getAll(name).join(',')]));
}

/** Query parameters as strings, or as lists if they occur more than once. */
export function queryMembers(query: URLSearchParams): JsonObject {
  const result = anyNames<Json>();
  for (const name of new Set(query.keys())) {
    const values = query.getAll(name);
    result[name] = values.length === 1 ? (values[0] as string) : Texts.from(values);
  }
  return result;
}

export function isObject(value: Json | undefined): value is JsonObject {
  return isRecord(value);
}

function kindOf(value: Json): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'number' || typeof value === 'bigint') return 'number';
  return typeof value;
}

function numberText(value: Json): string {
  const kind = kindOf(value);
  return kind === 'number' && !Number.isInteger(value) ? `number ${value}` : kind;
}
