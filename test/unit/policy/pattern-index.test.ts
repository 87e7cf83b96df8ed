import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { hasLowerPriority, wildcardsOf } from '../../../src/hcl/index.ts';
import { allowsAnything, Grants } from '../../../src/policy/grants.ts';
import { lintPolicy } from '../../../src/policy/index.ts';
import { covers, exampleOf, overlap, prefixesDiffer } from '../../../src/policy/patterns.ts';
import { type PolicyBlock, readPolicy } from '../../../src/policy/read-policy.ts';
import { policyOf } from './policy-helpers.ts';

// Few names, which are prefixes of each other, make overlaps common.
const segment = fc.constantFrom('a', 'a', 'ab', 'b', '+', '+', '+', '', '+a', 'a*', '…');
const paths = fc
  .tuple(fc.array(segment, { minLength: 1, maxLength: 4 }), fc.constantFrom('', '*', '/*'))
  .map(([segments, end]) => (segments.join('/') + end).replace('+*', '*'));
const policies = fc
  .array(fc.tuple(paths, fc.constantFrom('read', 'list', 'deny', 'sudo')), {
    minLength: 1,
    maxLength: 40,
    size: 'max',
  })
  .map(blocks => policyOf(blocks.map(block => block.join(' ')).join('; ')));

function byPriority(blocks: readonly PolicyBlock[]): string[] {
  return [...new Set(blocks.map(({ path }) => path))].sort((a, b) =>
    hasLowerPriority(wildcardsOf(a), wildcardsOf(b)) ? 1 : -1,
  );
}

function winnerAt(sorted: readonly string[], request: string): string | undefined {
  return sorted.includes(request) ? request : sorted.find(path => covers(path, request));
}

function overriddenDenies(blocks: readonly PolicyBlock[]): unknown[] {
  const sorted = byPriority(blocks);
  const grants = new Grants(blocks);
  return blocks.flatMap(({ path, capabilities, line }) => {
    if (!capabilities.includes('deny')) return [];
    for (const other of sorted.filter(each => allowsAnything(grants.of(each)))) {
      const both = overlap(wildcardsOf(path), wildcardsOf(other));
      if (both !== undefined && winnerAt(sorted, both) === other && !covers(path, exampleOf(other)))
        return { line, message: expect.stringContaining(`"${both}", because "${other}"`) };
    }
    return [];
  });
}

it('Grants resolves a request to the same grant as a scan of all blocks', async () => {
  await fc.assert(
    fc.property(policies, fc.array(paths, { minLength: 10 }), (text, requests) => {
      const blocks = readPolicy(text);
      const grants = new Grants(blocks);
      const sorted = byPriority(blocks);
      expect(requests.map(path => grants.at(path)?.path)).toEqual(
        requests.map(path => winnerAt(sorted, path)),
      );
    }),
  );
});

it('lintPolicy reports the same overridden denies as a comparison of all pairs of blocks', {
  tags: 'heavy',
}, async () => {
  await fc.assert(
    fc.property(policies, text => {
      const findings = lintPolicy(text).filter(({ rule }) => rule === 'deny-overridden');
      expect(findings).toMatchObject(overriddenDenies(readPolicy(text)));
    }),
    { examples: [[policyOf('a** deny; a* read')], [policyOf('+/b read; +/b deny; a/* read; +/b deny')]] },
  );
});

it('prefixesDiffer never separates two patterns that overlap', async () => {
  await fc.assert(
    fc.property(paths, fc.array(paths, { minLength: 20 }), (one, others) => {
      const separated = others.filter(other => prefixesDiffer(one, other));
      expect(separated.filter(other => overlap(wildcardsOf(one), wildcardsOf(other)))).toEqual([]);
    }),
  );
  expect(prefixesDiffer('secret/*', 'sys/+')).toBe(true);
  expect(prefixesDiffer('auth/{mount}/config', 'auth/oidc/config')).toBe(false);
});
