import { goQuote } from './go-quote.ts';
import type { Json } from './json.ts';

/** The parser that produces the error messages: Go's JSON v1, its v2, or Vault's own check followed by v1. */
export type JsonDialect = 'v1' | 'v2' | 'vault';

/** The server's error for invalid JSON. */
export class GoSyntaxError {
  readonly text: string;
  /** Whether Vault's own check found the error, in which case the status is 500. */
  readonly byCheck: boolean;

  constructor(text: string, byCheck = false) {
    this.text = text;
    this.byCheck = byCheck;
  }
}

/** JSON that exceeds OpenBao's complexity limits. Its message differs from that of invalid JSON. */
export class TooComplex extends GoSyntaxError {}

const tooManyStrings = new TooComplex(
  'refused JSON input due to high complexity: exceeded maximum number of strings',
);
const tooMuchMemory = new TooComplex(
  'refused JSON input due to high complexity: exceeded maximum estimated memory limits',
);
/** How OpenBao measures the size of a value, and its limit. */
const estimate = { number: 24, literal: 17, list: 40, object: 88, string: 32, limits: 34_078_720 };

/** The limits of Vault's check, and OpenBao's limit for strings. */
const limits = { depth: 300, stringBytes: 1024 * 1024, members: 10_000, elements: 10_000, strings: 1000 };
/** The depth at which Go's decoders stop. */
const deepest = 10_000;

/** An object or array that is being read. */
interface Open {
  readonly list: Json[] | undefined;
  readonly object: Record<string, Json>;
  name: string;
  count: number;
}

const escapes: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};

/**
 * Parses the first JSON value of a string as the server does, with the server's error messages, and checks the
 * rest.
 */
export function parseGoJson(text: string, dialect: JsonDialect): Json {
  let at = 0;
  let strings = 0;
  let memory = 0;

  const countMemory = (bytes: number): void => {
    memory += bytes;
    if (memory > estimate.limits && dialect !== 'vault') throw tooMuchMemory;
  };

  const fail = (context: string): never => {
    const char = text[at];
    if (char === undefined) throw endOfText(dialect);
    throw invalidCharError(char, context, dialect);
  };

  const skipSpace = (): void => {
    while (at < text.length) {
      const code = text.charCodeAt(at);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return;
      at++;
    }
  };

  const badEscape = (start: number, length: number, context: string): never => {
    if (dialect !== 'v2') return fail(dialect === 'vault' ? 'in string escape code' : context);
    throw new GoSyntaxError(`invalid escape sequence \`${text.slice(start, start + length)}\` in string`);
  };

  const readString = (): string => {
    if (++strings > limits.strings && dialect !== 'vault') throw tooManyStrings;
    at++;
    const start = at;
    let decoded = '';
    let from = at;
    for (;;) {
      const code = text.charCodeAt(at);
      if (code === 0x22) break;
      if (Number.isNaN(code)) {
        checkLength(decoded + text.slice(from, at), dialect);
        throw endOfText(dialect, true);
      }
      if (code < 0x20) fail(dialect === 'v2' ? 'in string' : 'in string literal');
      if (code !== 0x5c) {
        at++;
        continue;
      }
      decoded += text.slice(from, at);
      at++;
      const letter = text[at];
      if (letter === undefined) throw endOfText(dialect, true);
      if (letter === 'u') {
        at++;
        for (let digit = 0; digit < 4; digit++, at++) {
          const hex = text[at];
          if (hex === undefined) throw endOfText(dialect, true);
          if (!/[0-9a-fA-F]/.test(hex)) badEscape(at - digit - 2, 6, 'in \\u hexadecimal character escape');
        }
        decoded += String.fromCharCode(Number.parseInt(text.slice(at - 4, at), 16));
      } else {
        const plain = escapes[letter];
        if (plain === undefined) badEscape(at - 1, 2, 'in string escape code');
        decoded += plain;
        at++;
      }
      from = at;
    }
    decoded = from === start ? text.slice(start, at) : decoded + text.slice(from, at);
    at++;
    checkLength(decoded, dialect);
    countMemory(estimate.string + decoded.length);
    return decoded.toWellFormed();
  };

  const digits = (start: number, context: string): void => {
    if (!isDigit(text.charCodeAt(at))) {
      if (dialect === 'vault' && !context.startsWith('after')) {
        throw new GoSyntaxError(`malformed JSON, invalid number syntax for '${text.slice(start, at)}'`, true);
      }
      fail(dialect === 'v2' ? 'in numeric literal' : context);
    }
    while (isDigit(text.charCodeAt(at))) at++;
  };

  const readNumber = (): number | bigint => {
    const start = at;
    if (text[at] === '-') at++;
    if (text[at] === '0') at++;
    else digits(start, 'in numeric literal');
    let isInteger = true;
    if (text[at] === '.') {
      isInteger = false;
      at++;
      digits(start, 'after decimal point in numeric literal');
    }
    if (text[at] === 'e' || text[at] === 'E') {
      isInteger = false;
      at++;
      if (text[at] === '+' || text[at] === '-') at++;
      digits(start, 'in exponent of numeric literal');
    }
    const literal = text.slice(start, at);
    const value = Number(literal);
    if (!Number.isFinite(value)) {
      throw dialect === 'vault'
        ? new GoSyntaxError(`malformed JSON, invalid number syntax for '${literal}'`, true)
        : new GoSyntaxError(`json: cannot unmarshal number ${literal} into Go value of type float64`);
    }
    return isInteger && !Number.isSafeInteger(value) ? BigInt(literal) : value;
  };

  const readLiteral = (word: string, value: Json): Json => {
    for (let index = 0; index < word.length; index++, at++) {
      if (text[at] !== word[index]) fail(`in literal ${word} (expecting '${word[index]}')`);
    }
    return value;
  };

  const readScalar = (isRoot: boolean): Json => {
    const char = text[at];
    if (char === '"') return readString();
    countMemory(char === 't' || char === 'f' || char === 'n' ? estimate.literal : estimate.number);
    if (char === 't') return readLiteral('true', true);
    if (char === 'f') return readLiteral('false', false);
    if (char === 'n') return readLiteral('null', null);
    if (char === '-' || isDigit(text.charCodeAt(at))) return readNumber();
    if (isRoot && char !== undefined) {
      throw new GoSyntaxError(`invalid character ${quoteChar(char, dialect)} looking for beginning of value`);
    }
    return fail('looking for beginning of value');
  };

  const badKey = (afterComma: boolean): never => {
    const char = text[at];
    if (char === undefined) throw endOfText(dialect);
    if (dialect === 'v1' && !afterComma)
      throw new GoSyntaxError(`invalid character ${quoteChar(char, dialect)}`);
    if (dialect === 'vault' && char === '}')
      throw new GoSyntaxError("invalid character '}' after object key-value pair", true);
    if (dialect === 'v2') {
      if (startsToken(char)) throw new GoSyntaxError('object member name must be a string');
      if (afterComma && char === '}')
        throw new GoSyntaxError("invalid character ',' looking for beginning of value");
      return fail('looking for beginning of value');
    }
    return fail('looking for beginning of object key string');
  };

  const readName = (top: Open): void => {
    skipSpace();
    if (text[at] !== '"') badKey(top.count > 0);
    const name = readString();
    if (dialect === 'vault') {
      if (Object.hasOwn(top.object, name)) throw new GoSyntaxError(`duplicate key '${name}' in object`, true);
      if (top.count >= limits.members) throw exceeds('object exceeds allowed entry count');
    }
    skipSpace();
    if (text[at] !== ':') fail('after object key');
    at++;
    top.name = name;
  };

  /** Starts an object or array. Returns it if it is empty. */
  const openContainer = (open: Open[], isList: boolean): Json | undefined => {
    if (dialect === 'vault' && open.length >= limits.depth)
      throw exceeds('input exceeds allowed nesting depth');
    if (open.length >= deepest) {
      const found = dialect === 'v1' ? `invalid character '${text[at]}' ` : '';
      throw new GoSyntaxError(`${found}exceeded max depth`);
    }
    countMemory(isList ? estimate.list : estimate.object);
    at++;
    const top: Open = { list: isList ? [] : undefined, object: {}, name: '', count: 0 };
    skipSpace();
    if (text[at] === (isList ? ']' : '}')) {
      at++;
      return top.list ?? top.object;
    }
    if (!isList) readName(top);
    open.push(top);
    return undefined;
  };

  /** Reads a value with everything in it, without recursion. */
  const readValue = (): Json => {
    const open: Open[] = [];
    for (;;) {
      skipSpace();
      const char = text[at];
      let value =
        char === '{' || char === '[' ? openContainer(open, char === '[') : readScalar(open.length === 0);
      // Adds the value to its parent, and closes the containers that end after it.
      while (value !== undefined) {
        const top = open[open.length - 1];
        if (top === undefined) return value;
        addTo(top, value, dialect);
        skipSpace();
        if (text[at] === ',') {
          at++;
          if (top.list === undefined) readName(top);
          value = undefined;
        } else if (text[at] === (top.list === undefined ? '}' : ']')) {
          at++;
          open.pop();
          value = top.list ?? top.object;
        } else fail(top.list === undefined ? 'after object key:value pair' : 'after array element');
      }
    }
  };

  const value = readValue();
  for (skipSpace(); at < text.length; skipSpace()) {
    if (dialect === 'vault') {
      throw new GoSyntaxError(
        `invalid character ${quoteChar(text[at] as string, dialect)} after top-level value`,
        true,
      );
    }
    readValue();
  }
  return value;
}

function addTo(top: Open, value: Json, dialect: JsonDialect): void {
  top.count++;
  if (top.list !== undefined) {
    if (dialect === 'vault' && top.count > limits.elements)
      throw exceeds('array exceeds allowed element count');
    top.list.push(value);
  } else if (top.name === '__proto__') {
    Object.defineProperty(top.object, top.name, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
  } else top.object[top.name] = value;
}

function exceeds(what: string): GoSyntaxError {
  return new GoSyntaxError(`JSON ${what}`, true);
}

function checkLength(text: string, dialect: JsonDialect): void {
  if (dialect !== 'vault' || text.length * 3 <= limits.stringBytes) return;
  if (Buffer.byteLength(text) > limits.stringBytes) throw exceeds('string value exceeds allowed length');
}

function endOfText(dialect: JsonDialect, inString = false): GoSyntaxError {
  if (dialect !== 'vault') return new GoSyntaxError('unexpected EOF');
  return new GoSyntaxError(`malformed JSON, unclosed ${inString ? 'string' : 'containers'}`, true);
}

/** Vault's check only looks at tokens, and leaves the rest to the decoder. */
function invalidCharError(char: string, context: string, dialect: JsonDialect): GoSyntaxError {
  const text = `invalid character ${quoteChar(char, dialect)} ${context}`;
  if (dialect !== 'vault') return new GoSyntaxError(text);
  if (context === 'in string escape code') return new GoSyntaxError(text, true);
  const between = /^(after|looking)/.test(context) && !context.includes('decimal');
  if (!between) return new GoSyntaxError(text);
  if (
    context.startsWith('after') &&
    isDigit(char.charCodeAt(0)) &&
    context !== 'after object key' &&
    context !== 'after array element'
  ) {
    return new GoSyntaxError(`invalid character ${quoteChar(char, dialect)} after top-level value`, true);
  }
  if (startsToken(char) || char === '"') return new GoSyntaxError(text);
  return new GoSyntaxError(
    `invalid character ${quoteChar(char, dialect)} looking for beginning of value`,
    true,
  );
}

function startsToken(char: string): boolean {
  return /[-0-9tfn[{]/.test(char);
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/** Writes a character as Go does. The older decoders know bytes, not characters. */
function quoteChar(char: string, dialect: JsonDialect): string {
  if (char === "'") return `'\\''`;
  const code = dialect === 'v2' ? char.charCodeAt(0) : (Buffer.from(char)[0] as number);
  const shown = goQuote(code < 0x80 || dialect === 'v2' ? char : String.fromCharCode(code)).slice(1, -1);
  return `'${shown === '\\"' ? '"' : shown}'`;
}
