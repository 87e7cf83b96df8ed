import { Secret } from './secret.ts';

// `JSON.parse` alone rounds the 64-bit integers that servers send, and `JSON.stringify` rejects a `bigint`.

/** A number that is written back with the digits that it was read with. */
interface RawNumber {
  readonly rawJSON: string;
}

/** The library of TypeScript 6, which builds the declarations, lacks these. */
const json = JSON as unknown as {
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: { source: string }) => unknown,
  ): unknown;
  rawJSON(text: string): RawNumber;
  isRawJSON(value: unknown): value is RawNumber;
};

/** Returns the text of a number that {@link parseJson} has kept, or `undefined` for any other value. */
export function digitsOf(value: unknown): string | undefined {
  return json.isRawJSON(value) ? value.rawJSON : undefined;
}

/** Returns whether a number would be written in another way than it was read, such as `1.10`. */
export function changesText(digits: string): boolean {
  return String(Number(digits)) !== digits;
}

/** Returns whether a number would be written with another value after it was stored as a double. */
export function losesPrecision(digits: string): boolean {
  const significant = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|(?<!0)0+$/g, '');
  return significant(digits) !== significant(String(Number(digits)));
}

/**
 * Parses JSON without losing 64-bit integers: an integer that a double cannot hold becomes a `bigint`. Other
 * values are parsed by `JSON.parse`, at native speed. Throws `SyntaxError`.
 *
 * @param keepsDigits - Picks other numbers that must not change. They become opaque values for {@link stringifyJson}.
 */
export function parseJson(text: string, keepsDigits?: (digits: string) => boolean): unknown {
  if (!keepsDigits && !hasLongDigits(text)) return JSON.parse(text);
  return json.parse(text, (_key, value, { source }) => {
    if (typeof value !== 'number') return value;
    if (!Number.isSafeInteger(value) && /^-?\d+$/.test(source)) return BigInt(source);
    return keepsDigits?.(source) ? json.rawJSON(source) : value;
  });
}

/**
 * Serializes a value for a server. Never use it for logs, because it reveals the value of a `Secret`. A
 * `bigint` is written as a plain integer. Throws `TypeError` for values that JSON cannot represent.
 */
export function stringifyJson(value: unknown): string {
  // A replacer makes V8 write long strings several times slower.
  if (needsNoReplacer(value)) return JSON.stringify(value);
  return JSON.stringify(value, function (this: Record<string, unknown>, key, serialized: unknown) {
    const value = serialized instanceof Secret ? serialized : this[key];
    const item = value instanceof Secret ? value.reveal() : serialized;
    return typeof item === 'bigint' ? json.rawJSON(String(item)) : item;
  });
}

/** Returns a copy of JSON data in which each `Secret` is replaced by its value. */
export function revealAll<Data extends object>(data: Data): Data {
  return parseJson(stringifyJson(data)) as Data;
}

/** Returns whether a value has no `bigint` and no `toJSON`, which a `Secret` has. The limit of the depth ends a cycle. */
function needsNoReplacer(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null)
    return typeof value !== 'bigint' && typeof value !== 'function';
  return (
    depth < 16 && !('toJSON' in value) && Object.values(value).every(item => needsNoReplacer(item, depth + 1))
  );
}

/**
 * Returns whether a number may begin with 16 digits. It is enough to check every 16th character, because such a
 * run must include one of them.
 */
function hasLongDigits(text: string): boolean {
  for (let at = 15; at < text.length; at += 16) {
    if (!isDigit(text, at)) continue;
    let [from, to] = [at, at + 1];
    while (isDigit(text, from - 1)) from--;
    while (isDigit(text, to)) to++;
    if (to - from < 16) continue;
    if (/^[\s:,[-]?$/.test(text.charAt(from - 1))) return true;
    at = to - 1;
  }
  return false;
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at); // NaN if out of range
  return code >= 0x30 && code <= 0x39;
}

/** Returns whether a parsed JSON value is an object, as opposed to an array or `null`. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns whether two JSON values are equal, whatever the order of their fields. */
export function isSame(one: unknown, other: unknown): boolean {
  if (Array.isArray(one))
    return (
      Array.isArray(other) &&
      one.length === other.length &&
      one.every((item, index) => isSame(item, other[index]))
    );
  if (!isRecord(one)) return one === other;
  const names = Object.keys(one);
  return (
    isRecord(other) &&
    names.length === Object.keys(other).length &&
    names.every(name => Object.hasOwn(other, name) && isSame(one[name], other[name]))
  );
}
