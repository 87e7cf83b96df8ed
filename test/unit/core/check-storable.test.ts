import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkStorable } from '../../../src/core/check-storable.ts';
import { parseJson, stringifyJson } from '../../../src/core/json.ts';
import { Secret } from '../../../src/core/secret.ts';

const verdict = (value: unknown, doubles = false): string => {
  try {
    checkStorable('data', value, doubles);
  } catch (error) {
    expect(error).toMatchObject({ name: 'InvalidInputError', code: 'INVALID_INPUT' });
    return (error as Error).message;
  }
  return 'accepted';
};

class Point {
  x = 1;
  #y = 2;
  get y(): number {
    return this.#y;
  }
}

describe('checkStorable rejects data that JSON would change', () => {
  const cycle: { list: unknown[] } = { list: [] };
  cycle.list.push(cycle);
  test.each<[string, unknown, string]>([
    [
      'a Buffer',
      Buffer.from([1]),
      'is binary data, which JSON cannot hold; encode it, for example as base64',
    ],
    ['a Uint8Array', new Uint8Array(), 'is binary data'],
    ['an ArrayBuffer', new ArrayBuffer(2), 'is binary data'],
    ['a Map', new Map([['a', 1]]), 'is a Map, which JSON writes as {}; write a plain object or an array'],
    ['a Set', new Set(), 'is a Set, which'],
    ['an error', Object.assign(new Error('x'), { code: 1 }), 'is a Error, which'],
    ['a promise', Promise.resolve(1), 'is a Promise, which'],
    ['a RegExp', /a/, 'is a RegExp, which'],
    ['URLSearchParams', new URLSearchParams('a=1'), 'is a URLSearchParams, which'],
    ['NaN', Number.NaN, 'is NaN, which JSON cannot hold; write null or a string'],
    ['infinity', Number.NEGATIVE_INFINITY, 'is -Infinity, which'],
    ['an invalid Date', new Date('x'), 'is an invalid date'],
    ['a function', () => 1, 'is a function, which JSON cannot hold'],
    ['a symbol', Symbol('a'), 'is a symbol, which JSON cannot hold'],
    ['a lone surrogate', 'a\ud800', 'is not well-formed Unicode; encode it, for example as base64'],
    [
      'an inexact number',
      2 ** 53,
      'is 2^53 or more, where numbers are not exact; write a bigint or a string',
    ],
    ['a cycle', cycle, 'is an object that contains itself'],
  ])('%s', (_what, value, problem) => {
    const path = value === cycle ? '.list[0]' : '';
    expect(verdict({ value })).toContain(`data.value${path}: ${problem}`);
    expect(verdict({ a: [{ 'b.c': value }] })).toContain(`data.a[0]["b.c"]${path}: ${problem}`);
  });

  test('undefined in an array', () => {
    expect(verdict({ list: [1, undefined] })).toBe('data.list[1]: is undefined, which JSON cannot hold');
  });

  test('a top-level Map, and a field name with a lone surrogate', () => {
    expect(verdict(new Map())).toContain('data: is a Map');
    expect(verdict({ '\ud800': 1 })).toBe('data: has a field whose name is not well-formed Unicode');
  });

  test('nesting deeper than 500 levels', () => {
    let deep: unknown = 1;
    for (let depth = 0; depth < 100_000; depth++) deep = [deep];
    expect(verdict(deep)).toContain(': is nested more than 500 deep');
  });

  test('an object whose toJSON throws', () => {
    const broken = {
      toJSON() {
        throw new Error('canary');
      },
    };
    expect(verdict({ broken })).toBe('data.broken: cannot be written as JSON');
  });

  test('integers of 2^53 or more, if the secrets engine stores numbers as doubles, as KV v2 does', () => {
    for (const id of [2n ** 53n + 1n, -(2n ** 60n), 1234567890123456789n, 10n ** 21n]) {
      expect(verdict({ id })).toBe('accepted');
      expect(verdict({ id }, true)).toBe(
        'data.id: is 2^53 or more, which this engine rounds; write a string',
      );
    }
    expect(verdict({ rounded: [2n ** 53n, -1234567890123456800n] }, true)).toBe('accepted');
    expect(verdict({ id: 2 ** 60 }, true)).toContain('where numbers are not exact; write a string');
    expect(verdict({ id: 2n ** 53n - 1n, small: -5n, huge: 1e21, part: 0.1 }, true)).toBe('accepted');
  });
});

test('checkStorable accepts objects with toJSON, class instances and shared references', () => {
  const shared = { a: 1 };
  const data = {
    date: new Date(0),
    url: new URL('https://a.example'),
    secret: new Secret('s'),
    point: new Point(),
    bare: Object.create(null),
    none: null,
    missing: undefined,
    twice: [shared, shared],
    empty: [{}, []],
  };
  expect(verdict(data)).toBe('accepted');
  expect(parseJson(stringifyJson(data))).toEqual({
    date: '1970-01-01T00:00:00.000Z',
    url: 'https://a.example/',
    secret: 's',
    point: { x: 1 },
    bare: {},
    none: null,
    twice: [shared, shared],
    empty: [{}, []],
  });
});

test('every value that checkStorable accepts survives a JSON round trip', { tags: 'heavy' }, async () => {
  const values = fc.anything({
    withBigInt: true,
    withDate: false,
    withMap: true,
    withSet: true,
    withTypedArray: true,
    withSparseArray: true,
    withNullPrototype: true,
    stringUnit: 'binary',
    withBoxedValues: false,
  });
  let accepted = 0;
  await fc.assert(
    fc.property(values, value => {
      if (verdict(value) !== 'accepted') return;
      accepted++;
      expect(plain(parseJson(stringifyJson(value)))).toEqual(plain(value));
    }),
    { numRuns: 3000 },
  );
  expect(accepted).toBeGreaterThan(500);
});

/** Normalizes what JSON does not distinguish: -0, small bigints, prototypes and undefined fields. */
function plain(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (Object.is(value, -0)) return 0;
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(fields.map(([name, item]) => [name, plain(item)]));
}
