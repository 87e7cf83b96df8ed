// @module-tag heavy

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseHcl } from '../../../src/hcl/index.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { readPolicy } from '../../../src/policy/read-policy.ts';
import { expectResultOrTypedError, mutationsOf } from '../../support/mutations.ts';
import { policyTexts } from './policy-texts.ts';

const json = JSON.stringify({
  path: { 'kv/+/a*': { capabilities: ['update'], allowed_parameters: { a: ['b', 1] } } },
});

it.each([
  ['HCL', policyTexts],
  ['JSON', [json]],
])('lintPolicy reads a mutated policy in %s, or throws a typed error', async (_, samples) => {
  await fc.assert(
    fc.property(mutationsOf(samples), async text => {
      await expectResultOrTypedError(() => lintPolicy(text));
    }),
    { numRuns: 1000 },
  );
});

it('readPolicy collects the values of a parameter that is repeated 130,000 times, in order', () => {
  const [block] = readPolicy(`path "a" { allowed_parameters = { ${'a=["x"] a=["y"] '.repeat(65_000)} } }`);
  expect(block?.allowedParameters?.['a']?.join('')).toBe('xy'.repeat(65_000));
});

it('parseHcl does not copy every key of deeply nested JSON to each innermost block', () => {
  const blocks = parseHcl(`${'{"a":'.repeat(500)}{"b":{},"c":{}}${'}'.repeat(500)}`, false);
  expect(blocks.map(({ keys }) => keys.length < 100)).toEqual([true, true]);
});
