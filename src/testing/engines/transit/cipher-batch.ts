import type { Facts } from '../../wire/flavor.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';

/** One item to encrypt, decrypt or rewrap. Strings as sent. */
export interface CipherItem {
  readonly plaintext: string;
  readonly ciphertext: string;
  readonly context: string;
  readonly associatedData: string;
  /** Vault only. */
  readonly nonce: string;
  readonly padding: string;
  readonly reference: string;
  readonly keyVersion: number;
}

export const emptyItem: CipherItem = {
  plaintext: '',
  ciphertext: '',
  context: '',
  associatedData: '',
  nonce: '',
  padding: '',
  reference: '',
  keyVersion: 0,
};

const textMembers: Readonly<Record<string, keyof CipherItem>> = {
  context: 'context',
  ciphertext: 'ciphertext',
  plaintext: 'plaintext',
  nonce: 'nonce',
  padding_scheme: 'padding',
  associated_data: 'associatedData',
  reference: 'reference',
};

/** In the order of the server's checks. */
const order = [
  'context',
  'ciphertext',
  'plaintext',
  'nonce',
  'key_version',
  'associated_data',
  'padding_scheme',
  'reference',
];

/** The items of `encrypt` and `decrypt`, for which the server has its own decoder. */
export function readCipherBatch(
  sent: Json,
  needed: 'plaintext' | 'ciphertext',
  facts: Facts,
): readonly CipherItem[] {
  const failed = (text: string) => multiErrorResponse(`failed to parse batch input: ${text}`);
  if (!Array.isArray(sent)) {
    throw failed(`source data must be an array or slice, got ${goType(sent)}`);
  }
  const items = sent as readonly Json[];
  if (items.length === 0) throw errorResponse('missing batch input to process');
  const texts: string[] = [];
  const read = items.map((item, index) => {
    if (typeof item !== 'object' || item === null || Array.isArray(item)) {
      throw failed(`[${index}] expected a map, got '${goType(item)}'`);
    }
    return readItem(item as JsonObject, index, needed, facts, texts);
  });
  if (texts.length > 0) throw failed(decodingErrors(texts, facts));
  return read;
}

/** A key is derived or not, so either all items have a context or none. */
export function checkContexts(items: readonly CipherItem[]): void {
  const contextSet = items[0]?.context !== '';
  if (items.some(item => (item.context !== '') !== contextSet)) {
    throw errorResponse('context should be set either in all the request blocks or in none');
  }
}

function decodingErrors(texts: readonly string[], facts: Facts): string {
  if (facts.openbao) return texts.join('\n');
  const lines = [...texts].sort().map(text => `* ${text}`);
  return `${lines.length} error(s) decoding:\n\n${lines.join('\n')}`;
}

function readItem(
  item: JsonObject,
  index: number,
  needed: 'plaintext' | 'ciphertext',
  facts: Facts,
  texts: string[],
): CipherItem {
  const read: { -readonly [K in keyof CipherItem]: CipherItem[K] } = { ...emptyItem };
  for (const name of order) {
    const value = item[name];
    const at = `[${index}].${name}`;
    if (value === undefined) {
      if (name === needed)
        texts.push(`'${at}' missing ${name} to ${name === 'plaintext' ? 'en' : 'de'}crypt`);
      continue;
    }
    if (facts.openbao && (name === 'nonce' || name === 'padding_scheme')) continue;
    if (value === null && name !== 'plaintext') continue;
    if (name === 'key_version') {
      if (typeof value !== 'number' && typeof value !== 'bigint') {
        texts.push(`'${at}' expected type 'int', got unconvertible type '${goType(value)}'`);
      } else if (Number.isInteger(Number(value))) read.keyVersion = Number(value);
      else {
        texts.push(
          `error decoding json.Number into ${at}: strconv.ParseInt: parsing "${value}": invalid syntax`,
        );
      }
    } else if (typeof value === 'string') {
      Object.assign(read, { [textMembers[name] as string]: value });
    } else texts.push(`'${at}' expected type 'string', got unconvertible type '${goType(value)}'`);
  }
  return read;
}

/** The type of a JSON value, as Go names it. */
export function goType(value: Json): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'string' ? 'string' : 'json.Number';
}
