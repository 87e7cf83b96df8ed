import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseJson, stringifyJson } from '../../../src/core/json.ts';
import { Secret } from '../../../src/core/secret.ts';

const nul = '\u0000';

describe('parseJson', () => {
  test('returns a bigint only for integers that a double cannot hold', () => {
    expect(parseJson('[9007199254740991,9007199254740992,-9007199254740993,18446744073709551615]')).toEqual([
      9007199254740991,
      9007199254740992n,
      -9007199254740993n,
      18446744073709551615n,
    ]);
  });

  test('parses long digit runs in strings, fractions and exponents as JSON.parse does', () => {
    const text = '{"12345678901234567890":"12345678901234567890","a":1234567890123456.5,"b":1e20,"c":-0}';
    expect(parseJson(text)).toEqual(JSON.parse(text));
  });

  test('throws a SyntaxError for malformed JSON', () => {
    expect(() => parseJson('{"a":12345678901234567890')).toThrow(SyntaxError);
    expect(() => parseJson('[01234567890123456789]')).toThrow(SyntaxError);
    expect(() => parseJson('')).toThrow(SyntaxError);
  });

  test('keeps NUL, quotes and backslashes in strings beside a big integer', () => {
    const values = [
      `${nul}i5`,
      `${nul}s`,
      `${nul}sx`,
      nul,
      `${nul}iabc`,
      `"${nul}i5`,
      '\\',
      '\\"',
      `a"${nul}i7`,
    ];
    const text = `{"big":12345678901234567890,"list":${JSON.stringify(values)}}`;
    expect(parseJson(text)).toEqual({ big: 12345678901234567890n, list: values });
  });

  test('preserves a key that starts with NUL and has white space before its colon', () => {
    const text = `{"\\u0000i5"${' '.repeat(100)}: 12345678901234567890}`;
    expect(parseJson(text)).toEqual({ [`${nul}i5`]: 12345678901234567890n });
  });

  test('reads a string of 20 MB beside a big integer', { tags: 'heavy' }, () => {
    const long = 'a'.repeat(1e7) + '\n'.repeat(5e6);
    expect(parseJson(`[${JSON.stringify(long)},12345678901234567890]`)).toEqual([
      long,
      12345678901234567890n,
    ]);
  });

  test('treats __proto__ as an ordinary key', () => {
    const read = parseJson('{"__proto__":{"x":12345678901234567890}}') as object;
    expect(Object.getPrototypeOf(read)).toBe(Object.prototype);
    expect(Object.keys(read)).toEqual(['__proto__']);
  });
});

describe('stringifyJson', () => {
  test('writes a bigint as a plain integer', () => {
    expect(stringifyJson({ a: 18446744073709551615n, b: [-1n], c: 1 })).toBe(
      '{"a":18446744073709551615,"b":[-1],"c":1}',
    );
  });

  test.each([0, 1, 15, 16, 17, 40])('reveals a Secret that is nested %i levels deep', depth => {
    const nest = (leaf: unknown) => Array.from({ length: depth }).reduce(inner => [inner], leaf);
    expect(stringifyJson(nest(new Secret('s3cret')))).toBe(JSON.stringify(nest('s3cret')));
  });

  test('reveals a Secret that a toJSON returns, or that has a toJSON of its own', () => {
    const masked = Object.assign(new Secret('b'), { toJSON: () => '***' });
    expect(stringifyJson([{ toJSON: () => new Secret('a') }])).toBe('["a"]');
    expect(stringifyJson([masked])).toBe('["b"]');
  });

  test('throws a TypeError for a cycle', () => {
    const cycle: unknown[] = [];
    cycle.push(cycle, cycle);
    expect(() => stringifyJson(cycle)).toThrow(TypeError);
  });
});

test('64-bit integers survive a JSON round trip at any depth, beside any strings', {
  tags: 'heavy',
}, async () => {
  const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n });
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.string().map(rest => nul + rest),
  );
  const { tree } = fc.letrec(tie => ({
    tree: fc.oneof(
      { maxDepth: 4 },
      int64,
      text,
      fc.boolean(),
      fc.constant(null),
      fc.double({ noDefaultInfinity: true, noNaN: true }).filter(x => !Object.is(x, -0)),
      fc.array(tie('tree'), { maxLength: 4 }),
      fc.dictionary(text, tie('tree'), { maxKeys: 4 }),
    ),
  }));
  await fc.assert(
    fc.property(tree, value => {
      expect(parseJson(stringifyJson(value))).toEqual(normal(value));
    }),
    { numRuns: 500 },
  );
});

/** The value after a round trip: a safe bigint becomes a number, and an integral double past 2^53 a bigint. */
function normal(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (typeof value === 'number' && /^-?\d{16,}$/.test(String(value)) && !Number.isSafeInteger(value)) {
    return BigInt(String(value));
  }
  if (Array.isArray(value)) return value.map(normal);
  if (typeof value === 'object' && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, normal(item)]));
  }
  return value;
}
