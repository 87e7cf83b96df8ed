import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { combine, diagnose, formatShare, parseShare, reissue } from '../../../src/shamir/index.ts';
import { valueAt } from './textbook.ts';
import { askedOfVault, seededShares } from './vectors/make-ours.ts';

// Written by the Go package github.com/hashicorp/vault/shamir itself; provenance in the file and its README.md.
interface Vectors {
  readonly module: string;
  readonly splits: readonly { shares: number; threshold: number; secret: string; parts: string[] }[];
  readonly combined: readonly { name: string; parts: string[]; secret?: string; error?: string }[];
}
const file = new URL('./vectors/vault-shamir.json', import.meta.url);
const vectors = JSON.parse(readFileSync(file, 'utf8')) as Vectors;

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
// Hex of 22 bytes is refused by parseShare on purpose, and some of these are as short as one byte.
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));

describe('shares made by the Go package of Vault 1.21.0', () => {
  it('come from the pinned version, in all shapes up to 255/255', () => {
    expect(vectors.module).toMatch(/^github\.com\/hashicorp\/vault v1\.21\.0 h1:/);
    expect(vectors.splits.map(({ shares, threshold }) => `${shares}/${threshold}`)).toContain('255/255');
    expect(vectors.splits).toHaveLength(33);
  });

  it.each(vectors.splits)('combine here: $shares/$threshold', ({ threshold, secret, parts }) => {
    const shares = parts.map(bytes);
    expect(hex(combine(shares, { threshold }))).toBe(secret);
    expect(hex(combine(shares.slice(-threshold)))).toBe(secret);
    expect(hex(combine(shares.slice(0, threshold), { threshold }))).toBe(secret);
  });

  it.each(vectors.splits)(
    'are made again byte for byte by reissue: $shares/$threshold',
    ({ threshold, parts }) => {
      const shares = parts.map(bytes);
      const first = shares[0]!;
      const others = shares.length > threshold ? shares.slice(1) : shares;
      expect(hex(reissue(others, { threshold, x: first.at(-1)! }))).toBe(parts[0]);
    },
  );

  it.each(vectors.splits)(
    'are consistent for diagnose: $shares/$threshold',
    ({ shares, threshold, parts }) => {
      const verdict = diagnose(parts.map(bytes), { threshold });
      expect(verdict.status).toBe(shares > threshold ? 'consistent' : 'undecided');
    },
  );
});

describe('lists of shares given to the Go package of Vault 1.21.0', () => {
  it('are the ones that this library makes today with the same random bytes', () => {
    expect(vectors.combined.map(({ name, parts }) => ({ name, parts }))).toEqual(askedOfVault());
  });

  it.each(vectors.combined.filter(({ name }) => name.startsWith('ours')))('combine there: $name', entry => {
    const [, shares, threshold, length] = /^ours (\d+)\/(\d+), (\d+) bytes/.exec(entry.name)!.map(Number);
    expect(entry.secret).toBe(hex(seededShares(shares!, threshold!, length!).secret));
    expect(hex(combine(entry.parts.map(bytes)))).toBe(entry.secret);
  });

  it.each(['too few', 'one byte changed', 'one surplus share changed', 'x coordinate changed'])(
    'give a wrong secret there without a word, and the same one here without a threshold: %s',
    name => {
      const entry = vectors.combined.find(other => other.name === name)!;
      const right = hex(seededShares(5, 3, 32).secret);
      expect(entry.error).toBeUndefined();
      expect(entry.secret).not.toBe(right);
      expect(hex(combine(entry.parts.map(bytes)))).toBe(entry.secret);
    },
  );

  it('are taken there with an x coordinate of 0, whose bytes come back as the secret, and refused here', () => {
    const entry = vectors.combined.find(({ name }) => name === 'x coordinate of 0')!;
    expect(entry.secret).toBe(entry.parts[2]!.slice(0, 64));
    expect(() => combine(entry.parts.map(bytes))).toThrow('shares[2]: x coordinate (the last byte) is 0');
  });

  it.each([
    'one share twice',
    'same x coordinate, other bytes',
    'unequal lengths',
    'a share of one byte',
    'one share only',
  ])('are refused there and here: %s', name => {
    const entry = vectors.combined.find(other => other.name === name)!;
    expect(entry.error).toEqual(expect.any(String));
    expect(() => combine(entry.parts.map(bytes))).toThrow(
      expect.objectContaining({ code: 'SHARES_INVALID' }),
    );
  });

  it('are read from their text by parseShare', () => {
    for (const { parts } of vectors.splits.filter(({ secret }) => secret.length === 64)) {
      for (const part of parts) {
        expect(formatShare(parseShare(part), 'hex')).toBe(part);
        expect(parseShare(Buffer.from(part, 'hex').toString('base64'))).toEqual(parseShare(part));
      }
    }
  });

  it('agree with the textbook', () => {
    const entry = vectors.splits.find(({ shares, threshold }) => shares === 7 && threshold === 4)!;
    expect(hex(valueAt(entry.parts.slice(0, 4).map(bytes), 0))).toBe(entry.secret);
  });
});
