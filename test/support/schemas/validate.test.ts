// @module-tag heavy

import { expect, test } from 'vitest';
import { deriveSchemas } from './derive.ts';
import { validate } from './validate.ts';

/** Each row has a type, a value of it, a value that is not, and the report for the latter. */
const rows: readonly (readonly [string, unknown, unknown, string])[] = [
  ['string', '', 1, '$: declared string, got number'],
  ['number', 0, Number.NaN, '$: declared number, got NaN'],
  ['boolean', false, 'false', '$: declared boolean, got string'],
  ['void', undefined, {}, '$: declared undefined, got object'],
  ["'ca' | 'otp'", 'otp', 'hunter2', '$: declared "ca" | "otp", got string'],
  ['string & {}', 'a', {}, '$: declared string, got object'],
  ['readonly string[]', [], null, '$: declared array, got null'],
  ['number[]', [1], [1, 'a', 'b'], '$[]: declared number, got string'],
  ['[string, number]', ['a', 1], ['a', 'b'], '$[1]: declared number, got string'],
  ['{ a: string }', { a: '', more: 1 }, {}, '$.a: declared string, got nothing'],
  ['{ a?: string }', {}, { a: null }, '$.a: declared undefined | string, got null'],
  ['{ a: unknown }', {}, [], '$: declared object, got array'],
  ['{ a: 1 } & { b: 2 }', { a: 1, b: 2 }, { a: 1 }, '$.b: declared 2, got nothing'],
  ['Record<string, string>', { a: '' }, { hunter2: 1 }, '$.*: declared string, got number'],
  ['{ a: 1; b: 1 } | { a: 2; c: 2 }', { a: 2, c: 2 }, { a: 2 }, '$.c: declared 2, got nothing'],
  ['Uint8Array', Buffer.alloc(1), [0], '$: declared Uint8Array, got array'],
  ['{ close(): void }', { close() {} }, { close: 1 }, '$.close: declared function, got number'],
  ['Tree', { trees: [{ trees: [] }] }, { trees: [{}] }, '$.trees[].trees: declared array, got nothing'],
  ["Op<{}, { 'a b': 1 }>['gives']", { a: 1, b: 1 }, { a: 1 }, '$.b: declared 1, got nothing'],
];

const schemas = structuredClone(
  deriveSchemas(`
    import type { Op } from './src/api/operation.ts';
    interface Tree { trees: Tree[] }
    export interface Subject { ${rows.map(([type]) => `"${type}": ${type}`).join(';')} }`),
);

test.each(rows)('the schema of %s accepts its values, and reports others', (type, valid, invalid, report) => {
  expect(validate(schemas.get(type)!, valid)).toEqual([]);
  expect(validate(schemas.get(type)!, invalid)).toEqual([report]);
});
