import type { Facts } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { goPrint } from '../../wire/weak-decode.ts';
import { goType } from './cipher-batch.ts';

export type TextItem = Readonly<Record<string, string>>;

/** Go's name for the items, which is part of OpenBao's errors. Members of structs and maps are named differently. */
export type ItemKind = 'batchRequestSignItem' | 'batchRequestHMACItem' | 'batchRequestVerifyItem' | 'struct';

const isNumber = (value: Json): boolean => typeof value === 'number' || typeof value === 'bigint';

/** The items of `rewrap`, `sign`, `verify` and `hmac`: strings by name, and for `rewrap` a version. */
export function readTextBatch(sent: Json, kind: ItemKind, facts: Facts): readonly TextItem[] {
  if (!Array.isArray(sent)) {
    const colon = facts.openbao ? '' : ':';
    const text = `failed to parse batch input: ''${colon} source data must be an array or slice, got ${kindOf(sent)}`;
    // Vault's verify checks the input first.
    throw kind === 'batchRequestVerifyItem' && !facts.openbao
      ? errorResponse(text)
      : multiErrorResponse(text);
  }
  const items = sent as readonly Json[];
  if (items.length === 0) throw errorResponse('missing batch input to process');
  const texts: string[] = [];
  let broken = false;
  const read = items.map((item, index) => {
    if (item === null) return {};
    if (typeof item === 'object' && !Array.isArray(item)) {
      return readItem(item as JsonObject, index, kind, facts, texts);
    }
    broken = true;
    texts.push(`'[${index}]' ${notAnItem(item, kind, facts)}`);
    return {};
  });
  if (texts.length === 0) return read;
  const head = facts.openbao ? 'decoding failed due to the following' : `${texts.length}`;
  const lines = facts.openbao ? texts : [...texts].sort().map(text => `* ${text}`);
  const text = `failed to parse batch input: ${head} error(s)${facts.openbao ? '' : ' decoding'}:\n\n${lines.join('\n')}`;
  const worded = kind === 'batchRequestVerifyItem' && !facts.openbao && broken;
  throw worded ? new ErrorResponse(400, text) : multiErrorResponse(text);
}

function notAnItem(item: Json, kind: ItemKind, facts: Facts): string {
  if (!facts.openbao) return `expected a map, got '${kindOf(item)}'`;
  if (kind === 'struct') return `expected a map or struct, got "${kindOf(item)}"`;
  return `expected type 'transit.${kind}', got unconvertible type '${goType(item)}'`;
}

function readItem(item: JsonObject, index: number, kind: ItemKind, facts: Facts, texts: string[]): TextItem {
  const read: Record<string, string> = {};
  const isLazy = kind === 'batchRequestVerifyItem' && item['signature'] !== undefined;
  for (const [name, value] of membersOf(item, kind, facts)) {
    const isVersion = kind === 'struct' && name === 'key_version';
    const good = isVersion ? isNumber(value) : typeof value === 'string' || isNumber(value);
    if (value === null) read[name] = '';
    else if (!good && isLazy && !facts.openbao) {
      // Vault converts the other parameters when it reaches the item.
      throw new UnsupportedByFake('transit/verify of a batch with members that are not strings');
    } else if (isVersion && good && !Number.isInteger(Number(value))) {
      const at = `[${index}].${name}`;
      const syntax = `strconv.ParseInt: parsing "${value}": invalid syntax`;
      texts.push(
        facts.openbao
          ? `'${at}' cannot parse value as 'int': ${syntax}`
          : `error decoding json.Number into ${at}: ${syntax}`,
      );
    } else if (good) read[name] = String(value);
    else {
      const at = kind === 'struct' ? `[${index}].${name}` : `[${index}][${name}]`;
      const shown = facts.openbao ? '' : `, value: '${goPrint(value)}'`;
      const type = isVersion ? 'int' : 'string';
      texts.push(`'${at}' expected type '${type}', got unconvertible type '${goType(value)}'${shown}`);
    }
  }
  return read;
}

const structMembers = {
  openbao: ['context', 'ciphertext', 'key_version', 'reference'],
  vault: [
    'context',
    'ciphertext',
    'nonce',
    'key_version',
    'reference',
    'decrypt_padding_scheme',
    'encrypt_padding_scheme',
  ],
} as const;

/** Every member of a map. For a struct, its fields in their order. */
function membersOf(item: JsonObject, kind: ItemKind, facts: Facts): readonly (readonly [string, Json])[] {
  const names = kind === 'struct' ? structMembers[facts.openbao ? 'openbao' : 'vault'] : Object.keys(item);
  return names.flatMap(name => {
    const value = item[name];
    return value === undefined ? [] : [[name, value] as const];
  });
}

/** Go's kind of a JSON value. Numbers are stored as strings. */
function kindOf(value: Json): string {
  if (Array.isArray(value)) return 'slice';
  if (typeof value === 'object') return value === null ? 'invalid' : 'map';
  return typeof value === 'boolean' ? 'bool' : 'string';
}
