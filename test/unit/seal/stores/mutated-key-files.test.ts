// @module-tag heavy

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { withoutNotes } from '../../../../src/seal/stores/init-output/without-notes.ts';
import { parseClusterKeys } from '../../../../src/seal/stores/parse-cluster-keys.ts';
import { expectResultOrTypedError, mutationsOf } from '../../../support/mutations.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import outputs from './fixtures/init-output.json' with { type: 'json' };

allowWarnings(/has only \d+ of \d+ key shares/);

const table = outputs['openbao-2.7.2.plain.table'];
const parse = (text: string) => parseClusterKeys(text, 'init.txt');

it('parseClusterKeys reads a mutated output of init, or throws a typed error that quotes no key', async () => {
  await fc.assert(
    fc.property(mutationsOf(Object.values(outputs)), async text => {
      expect(await expectResultOrTypedError(() => parse(text))).not.toMatch(/[A-Za-z\d+/]{16}/);
    }),
    { numRuns: 500 },
  );
});

it.each([
  ['brackets that are not closed', table.replace(/Key 1: \S+/, `$& ${'([<'.repeat(100_000)}`)],
  ['CRs', `${'\r'.repeat(300_000)}${table}`],
  ['labels without a share', `${table}${'UnsealKey9\n'.repeat(10_000)}`],
])('parseClusterKeys finds the keys beside a long run of %s', (_, text) => {
  expect(parse(text)).toEqual(parse(table));
});

it.each([
  ['a word of 10 MB', `$ init\n{"keys":["${'!'.repeat(10_000_000)}"]}`],
  ['deep nesting', `{"keys":${'['.repeat(50_000)}${']'.repeat(50_000)}}\n`.repeat(2)],
])('parseClusterKeys throws a typed error for %s', async (_, text) => {
  expect(await expectResultOrTypedError(() => parse(text))).toContain('init.txt: ');
});

it('parseClusterKeys counts each lone CR as a line, but not the CRs before an LF', () => {
  expect(() => parse('a\r\rb\r\r\nUnseal Key 1: x')).toThrow('(line 4)');
});

it('withoutNotes removes the same notes as a regular expression', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom(...'()[]<> #a\u2028'), maxLength: 20 }), text => {
      expect(withoutNotes(text)).toBe(text.replaceAll(/\(.*?\)|\[.*?\]|<.*?>|\s#.*/g, ' '));
    }),
    { numRuns: 1000 },
  );
});
