import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { PolicyError, parsePolicyText } from '../../../../src/testing/policy/parse-policy.ts';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';

// Recorded on real servers; the file's own `provenance` member says which and when.
const vectors = JSON.parse(readFileSync(new URL('./vectors/parse-errors.json', import.meta.url), 'utf8')) as {
  cases: [policy: string, recorded: string | null | Record<FakeFlavor, string | null>][];
};

function errorOf(policy: string, flavor: FakeFlavor): string | null {
  if (policy === '') return "'policy' parameter not supplied or empty"; // The endpoint returns this error, not the parser.
  const text = /^[A-Za-z0-9+/]+=*$/.test(policy) ? atob(policy) : policy; // The endpoint decodes base64, not the parser.
  try {
    parsePolicyText(text, flavor);
    return null;
  } catch (error) {
    if (error instanceof PolicyError) return error.message;
    throw error;
  }
}

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])('parsePolicyText as %s', flavor => {
  it.each(vectors.cases)('accepts or rejects %j as the server does', (policy, recorded) => {
    const expected = typeof recorded === 'object' && recorded !== null ? recorded[flavor] : recorded;
    expect(errorOf(policy, flavor)).toBe(expected);
  });
});
