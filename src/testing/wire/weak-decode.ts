import type { Facts } from './flavor.ts';
import { goQuote } from './go-quote.ts';
import type { Json, JsonObject } from './json.ts';
import { anyNames } from './null-prototype.ts';

/** A value that cannot be converted, with the server's error message. */
export class DecodeFailure {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** The two decoders have different error messages. */
export type Decoder = 'old' | 'new';

/** Vault uses the old decoder. OpenBao uses the new one, except for lists that are split at commas. */
export function frameDecoder(facts: Facts): Decoder {
  return facts.openbao ? 'new' : 'old';
}

type Decode<T> = (value: Json, at: string, decoder: Decoder) => T | DecodeFailure;

export function toText(value: Json, at: string, decoder: Decoder): string | DecodeFailure {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  if (typeof value === 'boolean') return value ? '1' : '0';
  return value === null ? '' : unconvertible('string', value, at, decoder);
}

export function toInt(
  value: Json,
  at: string,
  decoder: Decoder,
  type: 'int' | 'int64' = 'int',
): number | bigint | DecodeFailure {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (value === null || value === '') return 0;
  if (typeof value === 'object') return unconvertible(type, value, at, decoder);
  const text = String(value);
  const converted = parseGoInt(text);
  const typeName = decoder === 'new' ? type : 'int';
  if (converted === undefined) return parseFailure('Int', typeName, text, 'invalid syntax', at, decoder);
  if (converted < -(2n ** 63n) || converted >= 2n ** 63n)
    return parseFailure('Int', typeName, text, 'value out of range', at, decoder);
  const number = Number(converted);
  return Number.isSafeInteger(number) ? number : converted;
}

const goInt = /^([+-]?)(0[xX][0-9a-fA-F_]+|0[bB][01_]+|0[oO]?[0-7_]+|0|[1-9][0-9_]*)$/;

/** A whole number, read like Go's `strconv.ParseInt` with base 0. */
function parseGoInt(text: string): bigint | undefined {
  const match = goInt.exec(text);
  if (match === null || /__|_$/.test(text)) return undefined;
  const digits = (match[2] as string).replaceAll('_', '');
  const converted = BigInt(/^0[0-7]/.test(digits) ? `0o${digits.slice(1)}` : digits);
  return match[1] === '-' ? -converted : converted;
}

export function toFloat(value: Json, at: string, decoder: Decoder): number | DecodeFailure {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (value === null || value === '') return 0;
  if (typeof value !== 'string') return unconvertible('float64', value, at, decoder);
  const number = value.trim() === value ? Number(value) : Number.NaN;
  if (Number.isFinite(number)) return number;
  const why = Number.isNaN(number) ? 'invalid syntax' : 'value out of range';
  return parseFailure('Float', decoder === 'old' ? 'float' : 'float64', value, why, at, decoder);
}

export function toBool(value: Json, at: string, decoder: Decoder): boolean | DecodeFailure {
  if (typeof value === 'boolean') return value;
  if (value === null || value === '') return false;
  if (typeof value === 'object') return unconvertible('bool', value, at, decoder);
  const text = String(value);
  return parseGoBool(text) ?? parseFailure('Bool', 'bool', text, 'invalid syntax', at, decoder);
}

/** A boolean, read like Go's `strconv.ParseBool`. `undefined` if it is none. */
export function parseGoBool(text: string): boolean | undefined {
  if (['1', 't', 'T', 'true', 'TRUE', 'True'].includes(text)) return true;
  if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(text)) return false;
  return undefined;
}

/** The items of a list. A single value becomes a list, and an empty object an empty list. */
export function toList<T>(value: Json, decode: Decode<T>, decoder: Decoder): readonly T[] | DecodeFailure {
  const converted: T[] = [];
  const failures: string[] = [];
  for (const [index, item] of itemsOf(value).entries()) {
    const result = decode(item, `[${index}]`, decoder);
    if (result instanceof DecodeFailure) failures.push(result.text);
    else converted.push(result);
  }
  if (failures.length === 0) return converted;
  return new DecodeFailure(
    decoder === 'old'
      ? `${failures.length} error(s) decoding:\n\n${failures.map(text => `* ${text}`).join('\n')}`
      : `decoding failed due to the following error(s):\n\n${failures.join('\n')}`,
  );
}

export function itemsOf(value: Json): readonly Json[] {
  if (Array.isArray(value)) return value as readonly Json[];
  const nothing = value === null || (typeof value === 'object' && Object.keys(value).length === 0);
  return nothing ? [] : [value];
}

/** An object. A list of objects is merged into one. */
export function toMap(value: Json, at: string, decoder: Decoder): JsonObject | DecodeFailure {
  if (value === null) return {};
  if (Array.isArray(value)) {
    const converted = anyNames<Json | undefined>();
    for (const [index, item] of (value as readonly Json[]).entries()) {
      const part = toMap(item, `${at}[${index}]`, decoder);
      if (part instanceof DecodeFailure) return part;
      Object.assign(converted, part);
    }
    return converted;
  }
  if (typeof value === 'object') return value as JsonObject;
  if (decoder === 'new') return unconvertible('map[string]interface {}', value, at, decoder);
  return new DecodeFailure(`'${at}' expected a map, got '${typeof value === 'boolean' ? 'bool' : 'string'}'`);
}

function unconvertible(wanted: string, value: Json, at: string, decoder: Decoder): DecodeFailure {
  const shown = decoder === 'new' ? '' : `, value: '${goPrint(value)}'`;
  return new DecodeFailure(
    `'${at}' expected type '${wanted}', got unconvertible type '${goType(value)}'${shown}`,
  );
}

function parseFailure(
  func: string,
  type: string,
  text: string,
  why: string,
  at: string,
  decoder: Decoder,
): DecodeFailure {
  return new DecodeFailure(
    decoder === 'new'
      ? `'${at}' cannot parse value as '${type}': strconv.Parse${func}: ${why}`
      : `cannot parse '${at}' as ${type}: strconv.Parse${func}: parsing ${goQuote(text)}: ${why}`,
  );
}

/** The values of a query parameter that occurs more than once. Errors report another Go type than for a JSON list. */
export class Texts extends Array<string> {}

function goType(value: Json): string {
  if (value instanceof Texts) return '[]string';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'string' ? 'string' : 'json.Number';
}

/** A value as Go's `%v` writes it. */
export function goPrint(value: Json): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(goPrint).join(' ')}]`;
  if (typeof value === 'object') {
    const members = Object.entries(value as JsonObject).sort(([a], [b]) => (a < b ? -1 : 1));
    return `map[${members.map(([name, member]) => `${name}:${goPrint(member ?? null)}`).join(' ')}]`;
  }
  return String(value);
}
