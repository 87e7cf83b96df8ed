// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { encryptionKeyOf } from '../../../../src/testing/pgp/encryption-key.ts';
import { encryptionProblem, encryptToPgpKeys, pgpKeysProblem } from '../../../../src/testing/pgp/pgp-keys.ts';
import { PgpProblem } from '../../../../src/testing/pgp/pgp-problem.ts';
import { readEntity } from '../../../../src/testing/pgp/read-entity.ts';
import { UnsupportedByFake } from '../../../../src/testing/wire/unsupported.ts';
import vectors from './vectors.json' with { type: 'json' };

interface Vector {
  readonly key: string;
  readonly to?: string;
  readonly says?: string;
  readonly unsupported?: boolean;
}

const all = Object.entries(vectors.keys as Readonly<Record<string, Vector>>);
const nowMs = Date.parse('2026-11-25T12:00:00Z');
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 4880);

/** The key id in the packet that a message begins with. */
function readerOf(message: Uint8Array): string {
  const start = (message[1] as number) < 192 ? 3 : 4;
  return Buffer.from(message.subarray(start, start + 8)).toString('hex');
}

function outcome(key: string, at: number = nowMs): { to?: string; says?: string } {
  const problem = pgpKeysProblem([key]) ?? encryptionProblem([key], at);
  if (problem !== undefined) return { says: problem };
  const [message] = encryptToPgpKeys(['text'], [key], { random: seededRandom(1), nowMs: at });
  return { to: readerOf(message as Uint8Array) };
}

describe('a PGP key', () => {
  it.each(all.filter(([, { unsupported }]) => !unsupported))(
    'is accepted or rejected as on real servers (key input: %s)',
    (_name, vector) => {
      const { key, ...expected } = vector;
      expect(outcome(key)).toEqual(expected);
    },
  );

  it.each(all.filter(([, { unsupported }]) => unsupported))(
    'that the fake does not support throws UnsupportedByFake (key input: %s)',
    (_name, { key }) => {
      expect(() => outcome(key)).toThrow(UnsupportedByFake);
    },
  );

  it('is usable only between its creation and its expiry', () => {
    const { key } = vectors.keys.expired;
    expect(outcome(key, Date.parse('2024-06-01T00:00:00Z'))).toEqual({ to: expect.any(String) });
    expect(outcome(key, Date.parse('2023-12-31T00:00:00Z')).says).toContain('no valid encryption keys');
    const newer = vectors.keys['two encryption subkeys, the nistp256 one newer'];
    expect(outcome(newer.key, Date.parse('2024-02-01T00:00:00Z')).to).not.toBe(newer.to);
  });

  it('is used with AES-128, or with AES-256 if its cipher preferences exclude AES-128', () => {
    const cipherOf = (key: string): number =>
      encryptionKeyOf(readEntity(Buffer.from(key, 'base64')), nowMs).cipher;
    expect(cipherOf(vectors.keys['ed25519 with cv25519, whose owner takes AES-256 alone'].key)).toBe(9);
    expect(cipherOf(vectors.keys['ed25519 with cv25519'].key)).toBe(7);
  });

  it('yields the same ciphertext for the same seed', () => {
    const keys = ['rsa2048', 'nistp521', 'ed25519 with cv25519'].map(
      name => (vectors.keys as Record<string, Vector>)[name]?.key ?? '',
    );
    const encrypt = (from: number): string[] =>
      encryptToPgpKeys(['a', 'b', 'c'], keys, { random: seededRandom(from), nowMs }).map(message =>
        Buffer.from(message).toString('hex'),
      );
    expect(encrypt(1)).toEqual(encrypt(1));
    expect(encrypt(1).some((message, index) => message === encrypt(2)[index])).toBe(false);
  });

  it('is parsed, rejected or reported as unsupported for any bytes, and never crashes the parser', async () => {
    const good = all.filter(([, { to }]) => to).map(([, { key }]) => Buffer.from(key, 'base64'));
    const changed = fc
      .tuple(
        fc.constantFrom(...good),
        fc.array(fc.tuple(fc.nat(2000), fc.nat(255)), { minLength: 1, maxLength: 4 }),
        fc.nat(2000),
      )
      .map(([bytes, changes, end]) => {
        const copy = Buffer.from(bytes);
        for (const [at, value] of changes) copy[at % copy.length] = value;
        return end < 1000 ? copy : copy.subarray(0, end % copy.length);
      });
    const read = (bytes: Uint8Array): string => {
      try {
        readEntity(bytes);
        return 'read';
      } catch (error) {
        if (error instanceof PgpProblem) return 'rejected';
        if (error instanceof UnsupportedByFake) return 'unsupported';
        throw error;
      }
    };
    const seen = new Set<string>();
    const anything = fc.oneof(fc.uint8Array({ maxLength: 300 }), changed);
    await fc.assert(
      fc.property(anything, bytes => {
        seen.add(read(bytes));
      }),
      { numRuns: 3000, seed },
    );
    expect([...seen].sort()).toEqual(['read', 'rejected', 'unsupported']);
  });
});
