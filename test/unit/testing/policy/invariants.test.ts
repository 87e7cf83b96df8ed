// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../src/testing/policy/decision.ts';
import { buildAcl, parsePolicy } from '../../../../src/testing/policy/index.ts';
import { PolicyError, parsePolicyText } from '../../../../src/testing/policy/parse-policy.ts';
import { type FakeFlavor, factsOf } from '../../../../src/testing/wire/flavor.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

const fragments = fc.constantFrom(
  ...['path', '"a/*"', '"+/b"', '{', '}', '[', ']', '=', ',', ':', '#', '//', '/*', '*/', '<<EOF\n', 'EOF\n'],
  ...[
    '"read"',
    'capabilities',
    'policy',
    'allowed_parameters',
    'min_wrapping_ttl',
    '"',
    '\\',
    '${',
    '{{',
    '}}',
  ],
  ...['\n', '\r\n', ' ', '0x', '08', '1.5e', '-', '\u0000', '\ue123', 'é', '😀', 'true', 'null', '"\\x4"'],
);
const soup = fc
  .array(fc.oneof(fragments, fc.string({ maxLength: 6 })), { maxLength: 40 })
  .map(parts => parts.join(''));

describe('the policy engine', () => {
  it("parses any string, or rejects it with the server's error format", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...flavors), soup, (flavor, text) => {
        try {
          parsePolicyText(text, flavor);
        } catch (error) {
          expect(error).toBeInstanceOf(PolicyError);
          expect((error as PolicyError).message).toMatch(/^failed to parse policy: /);
        }
      }),
      { numRuns: 3000 },
    );
  });

  it('rejects nesting that is too deep', () => {
    for (const deep of ['['.repeat(50_000), '{"a":'.repeat(50_000)]) {
      expect(() => parsePolicyText(`a = ${deep}`, 'openbao-2.7')).toThrow(PolicyError);
    }
  });

  const segment = fc.constantFrom('a', 'b', 'c', '+');
  const pattern = fc
    .tuple(fc.array(segment, { minLength: 1, maxLength: 3 }), fc.constantFrom('', '/', '*', '/*'))
    .map(([segments, end]) => segments.join('/') + end)
    .filter(text => !text.includes('+*'));
  const capability = fc.constantFrom('create', 'read', 'update', 'delete', 'list', 'patch', 'deny');
  const block = fc
    .tuple(pattern, fc.array(capability, { maxLength: 3 }))
    .map(([path, granted]) => `path ${JSON.stringify(path)} { capabilities = ${JSON.stringify(granted)} }`);
  const policies = fc.array(
    fc.array(block, { maxLength: 4 }).map(blocks => blocks.join('\n')),
    { minLength: 1, maxLength: 3 },
  );
  const path = fc
    .array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1, maxLength: 4 })
    .map(parts => parts.join('/'));
  const operation = fc.constantFrom<Operation>('create', 'read', 'update', 'delete', 'patch');
  const aclOf = (texts: readonly string[], flavor: FakeFlavor): ReturnType<typeof buildAcl> => {
    const facts = factsOf(flavor);
    return buildAcl(
      texts.map((text, index) => parsePolicy(`p${index}`, text, facts)),
      { root: false, entity: undefined },
      facts,
    );
  };

  it('allows exactly the operations that capabilities() lists for the path', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...flavors), policies, path, operation, (flavor, texts, requested, op) => {
        const acl = aclOf(texts, flavor);
        const decision = acl.decide({ operation: op, path: requested, data: {}, wrapTtl: 0 });
        expect(acl.capabilities(requested).includes(op)).toBe(decision.allowed);
        expect(decision.granting.length > 0).toBe(decision.allowed);
      }),
      { numRuns: 2000 },
    );
  });

  it('returns the same capabilities for any order of the policies', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...flavors), policies, path, (flavor, texts, requested) => {
        const there = aclOf(texts, flavor).capabilities(requested);
        const back = aclOf([...texts].reverse(), flavor).capabilities(requested);
        expect(back).toEqual(there);
      }),
      { numRuns: 1000 },
    );
  });

  it('lets deny take precedence over every other rule for the same path', async () => {
    await fc.assert(
      fc.property(policies, pattern, operation, (texts, denied, op) => {
        const acl = aclOf(
          [...texts, `path ${JSON.stringify(denied)} { capabilities = ["deny"] }`],
          'openbao-2.7',
        );
        const requested = denied.replaceAll('+', 'a').replace(/\*$/, '').replace(/\/$/, '');
        if (acl.explain({ operation: op, path: requested, data: {}, wrapTtl: 0 }).pattern === denied) {
          expect(acl.decide({ operation: op, path: requested, data: {}, wrapTtl: 0 }).allowed).toBe(false);
        }
      }),
      { numRuns: 1000 },
    );
  });
});
