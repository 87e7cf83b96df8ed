import { describe, expect, it } from 'vitest';
import { concatBytes } from '../../../src/core/bytes.ts';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { checkPgpKey } from '../../../src/seal/check-pgp-key.ts';
import fixtures from './fixtures/pgp-keys.json' with { type: 'json' };

const keys = Object.entries(fixtures.keys) as [string, { ok: boolean; key: string; says?: string }][];
const nowMs = Date.parse('2026-12-01T00:00:00Z');
const good = fixtures.keys['ed25519 with a cv25519 subkey'].key;

function problemOf(key: unknown): string | undefined {
  try {
    checkPgpKey(key, 'pgp_keys[0]', nowMs);
    return undefined;
  } catch (error) {
    expect(error).toBeInstanceOf(InvalidInputError);
    return (error as Error).message;
  }
}

describe('checkPgpKey', () => {
  it.each(keys)(
    'accepts or rejects the key "%s" as fixtures/pgp-keys.json specifies',
    (_name, { ok, key, says }) => {
      if (ok) expect(problemOf(key)).toBeUndefined();
      else expect(problemOf(key)).toContain(`pgp_keys[0]: ${says}`);
    },
  );

  it('checks only the first key of an export with several, as the server does', () => {
    const signer = fixtures.keys['rsa that only signs'].key;
    const join = (...texts: string[]): string =>
      concatBytes(texts.map(text => Uint8Array.fromBase64(text))).toBase64();
    expect(problemOf(join(signer, good))).toContain('pgp_keys[0]: cannot encrypt');
    expect(problemOf(join(good, signer))).toBeUndefined();
  });

  it('uses the newest signature of a key, regardless of its position', () => {
    const packet = (tag: number, ...body: number[]): number[] => [0x80 | (tag << 2), body.length, ...body];
    const signed = (second: number, flags: number): number[] =>
      packet(2, 4, 0x13, 1, 8, 0, 9, 5, 2, 0, 0, 0, second, 2, 27, flags);
    const keyWith = (...signatures: number[][]): string =>
      Uint8Array.from([...packet(6, 4, 0, 0, 0, 0, 1), ...signatures.flat()]).toBase64();
    const [signs, encrypts] = [0x03, 0x04];
    expect(problemOf(keyWith(signed(1, signs), signed(2, encrypts)))).toBeUndefined();
    expect(problemOf(keyWith(signed(2, encrypts), signed(1, signs)))).toBeUndefined();
    expect(problemOf(keyWith(signed(2, signs), signed(1, encrypts)))).toContain('cannot encrypt');
  });

  describe('with synthetic OpenPGP packets', () => {
    const packet = (tag: number, ...body: number[]): number[] => [0xc0 | tag, body.length, ...body];
    const [rsa, eddsa] = [1, 22];
    const key = (tag: number, { version = 4, algorithm = rsa, created = 0 } = {}): number[] =>
      packet(tag, version, created, 0, 0, 0, algorithm);
    const flags = (value: number): number[] => [2, 27, value];
    const signature = (type: number, subpackets: number[], version = 4): number[] =>
      packet(2, version, type, 1, 8, ...(version === 4 ? [0] : [0, 0, 0]), subpackets.length, ...subpackets);
    const signer = [...key(6), ...signature(0x13, flags(0x03))];
    const binding = signature(0x18, flags(0x04));
    const problemOfPackets = (packets: number[][]) => problemOf(Uint8Array.from(packets.flat()).toBase64());

    it.each(
      Object.entries({
        'version 6': [key(6, { version: 6 }), signature(0x13, flags(0x04), 6)],
        'its flags in a generic certification': [key(6), signature(0x10, flags(0x04))],
        'its flags in a direct signature': [key(6), signature(0x1f, flags(0x04))],
        'a later certification by someone else': [key(6), signature(0x13, flags(0x04)), signature(0x10, [])],
        'another subpacket after its flags': [key(6), signature(0x13, [...flags(0x04), 2, 30, 1])],
        'a subpacket with a five-byte length': [
          key(6),
          signature(0x13, [255, 0, 0, 0, 1, 20, ...flags(0x04)]),
        ],
        'a packet with a two-byte length': [signer, [0xcd, 193, 1, ...Array(449).fill(65)], key(14), binding],
        'a signature with a long subpacket': [
          key(6),
          [0xc2, 192, 11, 4, 0x13, 1, 8, 0, 197, 192, 0, ...Array(192).fill(20), ...flags(0x04)],
        ],
      }),
    )('accepts a key with %s', (_, packets) => {
      expect(problemOfPackets(packets)).toBeUndefined();
    });

    it.each<[string, number[][], string]>([
      ['a secret subkey', [signer, key(7), binding], 'is a secret key'],
      ['a packet without the marker bit', [signer, key(14), binding, [0x4d, 0]], 'is not a PGP key'],
      ['a truncated subkey', [signer, packet(14, 4, 0, 0), binding], 'cannot encrypt'],
      ['no primary key', [key(14), binding], 'does not begin with a public key'],
      ['a subkey that can only sign', [signer, key(14, { algorithm: eddsa }), binding], 'cannot encrypt'],
      ['a subkey from the future', [signer, key(14, { created: 0xf0 }), binding], 'cannot encrypt'],
      ['a subkey of an unknown version', [signer, key(14, { version: 5 }), binding], 'cannot encrypt'],
      ['a signature of an unknown version', [key(6), signature(0x13, flags(0x04), 7)], 'cannot encrypt'],
      ['flags in a signature of a document', [key(6), signature(0x00, flags(0x04))], 'cannot encrypt'],
      ['flags in a revoked certification', [key(6), signature(0x30, flags(0x04))], 'cannot encrypt'],
      ['an empty subpacket', [key(6), signature(0x13, [0, ...flags(0x04)])], 'cannot encrypt'],
    ])('rejects a key with %s', (_, packets, problem) => {
      expect(problemOfPackets(packets)).toContain(problem);
    });
  });

  it('accepts a five-byte packet length, and rejects partial and indeterminate lengths', () => {
    const withPacket = (...bytes: number[]): string =>
      Uint8Array.from([...Uint8Array.fromBase64(good), ...bytes]).toBase64();
    expect(problemOf(withPacket(0xcd, 255, 0, 0, 0, 1, 65))).toBeUndefined();
    expect(problemOf(withPacket(0xcd, 224, 65))).toContain('is not');
    expect(problemOf(withPacket(0xb7, 65))).toContain('is not');
  });

  it('rejects a key that has expired or is dated in the future', () => {
    const { key } = fixtures.keys['rsa that has expired'];
    expect(() => checkPgpKey(key, 'k', Date.parse('2020-07-01T00:00:00Z'))).not.toThrow();
    expect(() => checkPgpKey(key, 'k', Date.parse('2022-07-01T00:00:00Z'))).toThrow('k: has expired');
    expect(() => checkPgpKey(key, 'k', Date.parse('2019-07-01T00:00:00Z'))).toThrow(
      'k: is dated in the future; compare the clocks of this machine and of the one that created it',
    );
  });

  it.each([
    ['an empty string', '', 'must be the base64 text of a binary PGP public key'],
    ['bytes', Uint8Array.fromBase64(good), 'must be the base64 text of a binary PGP public key'],
    ['text that is not base64', '%%%', 'is not base64'],
    ['a Keybase name', 'keybase:someone', 'is a Keybase name'],
    ['an armored key', '-----BEGIN PGP PUBLIC KEY BLOCK-----', 'is armored'],
    [
      'base64 of something else',
      new TextEncoder().encode('hello, this is no key').toBase64(),
      'is not a PGP key, or is truncated',
    ],
    [
      'a signature without a key',
      Uint8Array.of(0x88, 3, 4, 0, 1).toBase64(),
      'does not begin with a public key',
    ],
    ['a secret key', Uint8Array.of(0x94, 3, 4, 0, 0).toBase64(), 'is a secret key'],
  ])('rejects %s', (_name, key, problem) => {
    expect(problemOf(key)).toContain(problem);
  });

  it('rejects a key that is truncated at any byte with InvalidInputError', () => {
    const bytes = Uint8Array.fromBase64(good);
    for (let length = 1; length < bytes.length; length++) {
      const problem = problemOf(bytes.subarray(0, length).toBase64());
      expect(problem, `cut at ${length}`).toBeDefined();
    }
  });

  it('throws nothing but InvalidInputError for any single changed byte', () => {
    const bytes = Uint8Array.fromBase64(good);
    const rejected = [...bytes.keys()].filter(at => {
      const changed = bytes.slice();
      changed[at] = (changed[at] as number) ^ 0xff;
      return problemOf(changed.toBase64()) !== undefined;
    });
    expect(rejected.length).toBeGreaterThan(0);
  });
});
