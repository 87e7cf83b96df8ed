import type { Facts } from '../wire/flavor.ts';
import { DurationError, fieldSeconds } from '../wire/go-duration.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { anyNames } from '../wire/null-prototype.ts';
import { errorResponse } from '../wire/server-error.ts';
import { timeProblem } from '../wire/time-problem.ts';
import {
  DecodeFailure,
  frameDecoder,
  itemsOf,
  toBool,
  toFloat,
  toInt,
  toList,
  toMap,
  toText,
} from '../wire/weak-decode.ts';
import type { Fields, FieldType } from './fields.ts';

/** Converts a request's parameters to the types of the endpoint's fields. Throws an `ErrorResponse`. */
export function convertFields(fields: Fields, data: JsonObject, freeForm: boolean, facts: Facts): JsonObject {
  const converted = anyNames<Json>();
  for (const name of Object.keys(data)) {
    const value = data[name];
    const type = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if (value === undefined || (type === undefined && !freeForm)) continue;
    const result = type === undefined ? value : convert(type, value, name, facts);
    if (result instanceof DecodeFailure) {
      throw errorResponse(`error converting input for field "${name}": ${result.text}`);
    }
    if (result !== undefined) converted[name] = result;
  }
  return converted;
}

/** The sorted names of the parameters that are not fields. The response warns about them. */
export function ignoredNames(fields: Fields, data: JsonObject): string[] {
  return Object.keys(data)
    .filter(name => !Object.hasOwn(fields, name))
    .sort();
}

/** `null` is the zero value of its type. For durations it counts as not sent. */
function convert(type: FieldType, value: Json, name: string, facts: Facts): Json | DecodeFailure | undefined {
  const decoder = frameDecoder(facts);
  switch (type) {
    case 'any':
      return value;
    case 'string':
      return toText(value, '', decoder);
    case 'lower-string': {
      const text = toText(value, '', decoder);
      return text instanceof DecodeFailure ? text : text.toLowerCase();
    }
    case 'name': {
      const text = toText(value, '', decoder);
      return text instanceof DecodeFailure || /^\w(([\w-.]+)?\w)?$/.test(text)
        ? text
        : new DecodeFailure('field validation failed');
    }
    case 'int':
    case 'int64':
      return toInt(value, '', decoder, type);
    case 'float':
      return toFloat(value, '', decoder);
    case 'bool':
      return toBool(value, '', decoder);
    case 'duration':
      return value === null ? undefined : toSeconds(value, false);
    case 'signed-duration':
      return value === null ? undefined : toSeconds(value, true);
    case 'strings':
      return value === '' ? [] : toList(value, toText, decoder);
    case 'comma-strings':
      return toCommaTexts(value);
    case 'comma-ints':
      return toList(splitAtCommas(value), toInt, decoder);
    case 'slice':
      return itemsOf(value);
    case 'map':
      return toMap(value, '', decoder);
    case 'kv-pairs':
      return toPairs(value, name, facts);
    case 'time':
      return value === null ? undefined : toTime(value);
  }
}

function toSeconds(value: Json, signed: boolean): number | DecodeFailure {
  if (value !== null && (typeof value === 'object' || typeof value === 'boolean'))
    return new DecodeFailure('could not parse duration from input');
  let seconds: number;
  try {
    seconds = Math.trunc(fieldSeconds(String(value)));
  } catch (error) {
    if (error instanceof DurationError) return new DecodeFailure(error.message);
    throw error;
  }
  if (seconds < 0 && !signed) return new DecodeFailure(`cannot provide negative value '${seconds}'`);
  return seconds;
}

function splitAtCommas(value: Json): Json {
  if (typeof value !== 'string') return value;
  return value === '' ? [] : value.split(',');
}

function toCommaTexts(value: Json): readonly string[] | DecodeFailure {
  const texts = toList(splitAtCommas(value), toText, 'old');
  return texts instanceof DecodeFailure ? texts : texts.map(text => text.trim());
}

/** An object of strings, or a list of `name=value`. */
function toPairs(value: Json, name: string, facts: Facts): JsonObject | DecodeFailure {
  const decoder = frameDecoder(facts);
  const map = toMap(value, '', decoder);
  const converted = anyNames<string>();
  if (!(map instanceof DecodeFailure)) {
    const texts = Object.entries(map).map(
      ([key, member]) => [key, toText(member ?? null, '', decoder)] as const,
    );
    if (!texts.some(([, text]) => text instanceof DecodeFailure))
      return Object.fromEntries(texts) as JsonObject;
  }
  const pairs = toList(value, toText, decoder);
  if (pairs instanceof DecodeFailure) return pairs;
  for (const [index, pair] of pairs.entries()) {
    const at = pair.indexOf('=');
    if (at === -1) {
      return new DecodeFailure(
        facts.flavor === 'openbao-2.7'
          ? `invalid key pair at index ${index} in field "${name}"`
          : `invalid key pair ${JSON.stringify(pair)}`,
      );
    }
    converted[pair.slice(0, at)] = pair.slice(at + 1);
  }
  return converted;
}

function toTime(value: Json): string | DecodeFailure {
  if (typeof value === 'number') return new Date(value * 1000).toISOString().replace('.000Z', 'Z');
  if (typeof value === 'string') {
    if (/^\d+$/.test(value)) return toTime(Number(value));
    if (timeProblem(value) === undefined) return value;
  }
  return new DecodeFailure('could not parse string as date and time');
}
