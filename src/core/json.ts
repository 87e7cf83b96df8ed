import { isInstance } from './brand.ts';
import { Secret } from './secret.ts';

// `JSON.parse` rounds 64-bit integers, and the source text of a reviver and `JSON.rawJSON`, which could replace this
// module on Node, are missing in older browsers.

const number = /-?\d[\d.eE+-]*/g;
const isInteger = /^-?\d+$/;

// Big integers pass through `JSON.parse` and `JSON.stringify` as tagged strings, which begin with NUL and
// `i`. A real string that begins with NUL is tagged with NUL and `s`, so that it cannot be mistaken for an
// integer.
const nul = '\u0000';
const quotedNul = '"\\u0000';

/** A number that is written back with the digits that it was read with. */
export class Digits {
  static readonly vaultBrand: string = 'Digits';
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  static [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: `this` is the subclass on the right of `instanceof`.
    return isInstance(this, value);
  }
}

/** Returns whether a number would be written in another way than it was read, such as `1.10`. */
export function changesText(digits: string): boolean {
  return String(Number(digits)) !== digits;
}

/**
 * Parses JSON without losing 64-bit integers: an integer that a double cannot hold becomes a `bigint`. Other
 * values are parsed by `JSON.parse`, at native speed. Throws `SyntaxError`.
 *
 * @param keepsDigits - Picks other numbers that must not change. They become opaque values for {@link stringifyJson}.
 */
export function parseJson(text: string, keepsDigits?: (digits: string) => boolean): unknown {
  if (!keepsDigits && !hasLongDigits(text)) return JSON.parse(text);
  let found = false;
  const tagged = rewrite(text, {
    outside: part =>
      part.replace(number, digits => {
        const isBig = digits.length >= 16 && isInteger.test(digits) && !Number.isSafeInteger(Number(digits));
        if (!isBig && !keepsDigits?.(digits)) return digits;
        found = true;
        return `${quotedNul}${isBig ? 'i' : 'd'}${digits}"`;
      }),
    nulString: literal => `${quotedNul}s${literal.slice(1)}`,
  });
  // The original is parsed first, so that a syntax error refers to it and not to the rewritten text.
  const plain: unknown = JSON.parse(text);
  if (!found) return plain;
  return JSON.parse(tagged, (_key, value: unknown) => {
    if (typeof value !== 'string' || !value.startsWith(nul)) return value;
    if (value[1] === 'd') return new Digits(value.slice(2));
    return value[1] === 'i' ? BigInt(value.slice(2)) : value.slice(2);
  });
}

/**
 * Serializes a value for a server. Never use it for logs, because it reveals the value of a `Secret`. A
 * `bigint` is written as a plain integer. Throws `TypeError` for values that JSON cannot represent.
 */
export function stringifyJson(value: unknown): string {
  let found = false;
  const text = JSON.stringify(value, function (this: Record<string, unknown>, key, serialized: unknown) {
    const value = serialized instanceof Secret ? serialized : this[key];
    const item = value instanceof Secret ? value.reveal() : serialized;
    if (typeof item === 'string' && item.startsWith(nul)) return `${nul}s${item}`;
    if (typeof item !== 'bigint' && !(item instanceof Digits)) return item;
    found = true;
    return `${nul}i${item instanceof Digits ? item.text : item}`;
  });
  if (!found && !text?.includes(`${quotedNul}s`)) return text;
  return rewrite(text, {
    outside: part => part,
    nulString: literal => {
      const rest = literal.slice(quotedNul.length + 1);
      return literal[quotedNul.length] === 'i' ? rest.slice(0, -1) : `"${rest}`;
    },
  });
}

/** Returns a copy of JSON data in which each `Secret` is replaced by its value. */
export function revealAll<Data extends object>(data: Data): Data {
  return parseJson(stringifyJson(data)) as Data;
}

/**
 * Returns whether the text contains 16 consecutive digits. It is enough to check every 16th character,
 * because such a run must include one of them.
 */
function hasLongDigits(text: string): boolean {
  for (let at = 15; at < text.length; at += 16) {
    if (!isDigit(text, at)) continue;
    let [from, to] = [at, at + 1];
    while (isDigit(text, from - 1)) from--;
    while (isDigit(text, to)) to++;
    if (to - from >= 16) return true;
  }
  return false;
}

function isDigit(text: string, at: number): boolean {
  const code = text.charCodeAt(at); // NaN if out of range
  return code >= 0x30 && code <= 0x39;
}

/**
 * Scans a JSON text once, and replaces the parts between strings and the string values that begin with NUL.
 */
function rewrite(
  text: string,
  by: { outside: (part: string) => string; nulString: (literal: string) => string },
): string {
  let written = '';
  for (let at = 0; ;) {
    const open = text.indexOf('"', at);
    if (open < 0) return written + by.outside(text.slice(at));
    const end = endOfString(text, open);
    const literal = text.slice(open, end);
    written += by.outside(text.slice(at, open));
    written += literal.startsWith(quotedNul) && !isKey(text, end) ? by.nulString(literal) : literal;
    at = end;
  }
}

function isKey(text: string, end: number): boolean {
  let at = end;
  while (/\s/.test(text.charAt(at))) at++;
  return text[at] === ':';
}

/**
 * Returns the index after the closing quote. A regular expression would overflow the stack on long strings.
 */
function endOfString(text: string, open: number): number {
  for (let at = open + 1; ;) {
    const quote = text.indexOf('"', at);
    if (quote < 0) return text.length;
    let slashes = 0;
    while (text[quote - 1 - slashes] === '\\') slashes++;
    if (slashes % 2 === 0) return quote + 1;
    at = quote + 1;
  }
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
