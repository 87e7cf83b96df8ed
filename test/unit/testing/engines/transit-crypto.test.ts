// @module-tag heavy

import {
  constants,
  createHash,
  createPrivateKey,
  createPublicKey,
  privateDecrypt,
  sign,
  verify,
} from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { hashAlgorithm } from '../../../../src/testing/endpoint/hash-algorithms.ts';
import { fromBase64Url } from '../../../../src/testing/engine-parts/big-integers.ts';
import type { CurveName } from '../../../../src/testing/engine-parts/ecdsa.ts';
import {
  curvePem,
  ecdsaSign,
  ecdsaVerify,
  newScalar,
  publicPoint,
} from '../../../../src/testing/engine-parts/ecdsa.ts';
import { newRsaKey } from '../../../../src/testing/engine-parts/rsa-key.ts';
import { fromAsn1, toAsn1 } from '../../../../src/testing/engines/transit/ecdsa-encoding.ts';
import { KeyFailure } from '../../../../src/testing/engines/transit/key-failure.ts';
import { publicPem } from '../../../../src/testing/engines/transit/new-key.ts';
import {
  isPss,
  padOaep,
  padPss,
  padSignature,
  privateOperation,
  publicOperation,
} from '../../../../src/testing/engines/transit/rsa-padding.ts';
import { hChaCha20 } from '../../../../src/testing/engines/transit/xchacha20.ts';
import { decodeBase64 } from '../../../../src/testing/wire/go-base64.ts';

const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_260_101);
const hex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
const hashes = ['sha1', 'sha2-224', 'sha2-256', 'sha2-384', 'sha2-512', 'sha3-256', 'sha3-512'];

describe('HChaCha20', () => {
  it('returns the subkey from draft-irtf-cfrg-xchacha-03, section 2.2.1', () => {
    const key = hex('000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f');
    const nonce = hex('000000090000004a0000000031415927');
    const subkey = '82413b4227b27bfed30e42508a877d73a0f9e4d58a74a853c12ec41326d3ecdc';
    expect(Buffer.from(hChaCha20(key, nonce)).toString('hex')).toBe(subkey);
  });
});

describe.each<CurveName>(['P-256', 'P-384', 'P-521'])(`ECDSA on %s (seed ${seed})`, curve => {
  const random = seededRandom(seed);
  const scalar = newScalar(curve, random);
  const privateKey = createPrivateKey(curvePem(curve, scalar));
  const publicKey = createPublicKey(privateKey);
  const point = publicPoint(curve, scalar);

  it('creates signatures that node:crypto accepts', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), message => {
        const hashed = createHash('sha512').update(message).digest();
        const signature = toAsn1(ecdsaSign(curve, scalar, hashed, random));
        expect(verify('sha512', message, publicKey, signature)).toBe(true);
      }),
      { seed, numRuns: 25 },
    );
  });

  it('accepts signatures from node:crypto, and rejects modified ones', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), message => {
        const hashed = createHash('sha256').update(message).digest();
        const numbers = fromAsn1(sign('sha256', message, privateKey));
        expect(ecdsaVerify(curve, point, hashed, numbers)).toBe(true);
        expect(ecdsaVerify(curve, point, hashed, { r: numbers.r, s: numbers.s + 1n })).toBe(false);
        expect(ecdsaVerify(curve, point, hashed, { r: numbers.r + 1n, s: numbers.s })).toBe(false);
        hashed[0] = (hashed[0] as number) ^ 1;
        expect(ecdsaVerify(curve, point, hashed, numbers)).toBe(false);
      }),
      { seed, numRuns: 10 },
    );
  });

  it('rejects r and s outside of the group order', () => {
    const hashed = createHash('sha256').digest();
    for (const number of [0n, -1n, 2n ** 600n]) {
      expect(ecdsaVerify(curve, point, hashed, { r: number, s: 1n })).toBe(false);
      expect(ecdsaVerify(curve, point, hashed, { r: 1n, s: number })).toBe(false);
    }
  });
});

describe(`a signature in DER (seed ${seed})`, () => {
  it('round-trips through toAsn1 and fromAsn1', async () => {
    const numbers = fc.bigInt({ min: 0n, max: 2n ** 521n });
    await fc.assert(
      fc.property(numbers, numbers, (r, s) => {
        expect(fromAsn1(toAsn1({ r, s }))).toEqual({ r, s });
      }),
      { seed },
    );
  });

  it('throws only KeyFailure if it is malformed', async () => {
    expect(() => fromAsn1(Uint8Array.of(0x30))).toThrow(KeyFailure);
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 20 }), bytes => {
        try {
          fromAsn1(bytes);
        } catch (error) {
          expect(error).toBeInstanceOf(KeyFailure);
        }
      }),
      { seed, numRuns: 1000 },
    );
  });
});

describe(`an RSA key (seed ${seed})`, () => {
  const random = seededRandom(seed);
  const pem = newRsaKey(2048, random);
  const privateKey = createPrivateKey(pem);
  const publicKey = createPublicKey(privateKey);
  const message = Buffer.from('message');

  it('has the requested modulus length, and is the same for the same seed', () => {
    expect(privateKey.asymmetricKeyDetails).toMatchObject({ modulusLength: 2048, publicExponent: 65537n });
    expect(newRsaKey(2048, seededRandom(seed))).toBe(pem);
    expect(newRsaKey(2048, seededRandom(seed + 1))).not.toBe(pem);
    expect(publicPem(pem)).toContain('BEGIN PUBLIC KEY');
    const { n, p, q } = privateKey.export({ format: 'jwk' });
    expect(fromBase64Url(String(p)) * fromBase64Url(String(q))).toBe(fromBase64Url(String(n)));
  });

  it.each(hashes)('creates PSS signatures with %s that node:crypto accepts', name => {
    const hash = hashAlgorithm(name);
    if (hash === undefined) throw new Error(name);
    const hashed = createHash(hash.digest).update(message).digest();
    for (const saltLength of [0, 20, hash.bytes, 256 - 2 - hash.bytes]) {
      const padded = padPss(256, hashed, hash, random.bytes(saltLength));
      const signature = privateOperation(privateKey, padded) ?? new Uint8Array();
      const key = { key: publicKey, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
      expect(verify(hash.digest, message, key, signature)).toBe(true);
    }
  });

  it.each(hashes)('verifies PSS signatures with %s from node:crypto, and checks the salt length', name => {
    const hash = hashAlgorithm(name);
    if (hash === undefined) throw new Error(name);
    const hashed = createHash(hash.digest).update(message).digest();
    const key = { key: privateKey, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 24 };
    const padded = publicOperation(publicKey, sign(hash.digest, message, key)) ?? new Uint8Array();
    expect(isPss(padded, hashed, hash, 24)).toBe(true);
    expect(isPss(padded, hashed, hash, undefined)).toBe(true);
    expect(isPss(padded, hashed, hash, 25)).toBe(false);
    hashed[3] = (hashed[3] as number) ^ 1;
    expect(isPss(padded, hashed, hash, undefined)).toBe(false);
  });

  it.each(hashes)('creates the same PKCS #1 v1.5 signatures with %s as node:crypto', name => {
    const hash = hashAlgorithm(name);
    if (hash === undefined) throw new Error(name);
    const hashed = createHash(hash.digest).update(message).digest();
    const padded = padSignature(256, hashed, hash) ?? new Uint8Array();
    const signature = Buffer.from(privateOperation(privateKey, padded) ?? []).toString('hex');
    expect(signature).toBe(sign(hash.digest, message, privateKey).toString('hex'));
  });

  it('encrypts with OAEP so that node:crypto can decrypt', () => {
    const sealed = publicOperation(publicKey, padOaep(256, message, random)) ?? new Uint8Array();
    const key = { key: privateKey, padding: constants.RSA_PKCS1_OAEP_PADDING, oaepHash: 'sha256' };
    expect(privateDecrypt(key, sealed).toString()).toBe('message');
  });
});

describe(`the Go-compatible decodeBase64 (seed ${seed})`, () => {
  it('decodes base64 from Buffer.toString(), with or without line breaks', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), fc.nat(80), (bytes, at) => {
        const text = Buffer.from(bytes).toString('base64');
        expect(decodeBase64(text)).toEqual(bytes);
        expect(decodeBase64(`${text.slice(0, at)}\r\n${text.slice(at)}`)).toEqual(bytes);
      }),
      { seed },
    );
  });

  it.each([
    ['!', 0],
    ['Zm9v!', 4],
    ['Zm9vYg', 4],
    ['Zm9', 0],
    ['Zm9vYg=x', 6],
    ['Zm9vYg==Zm9v', 8],
    ['Zm9-_w==', 3],
    ['=', 0],
    ['Z=', 1],
  ])('rejects the input %s, and reports the offset %d of the bad byte', (text, badByte) => {
    expect(decodeBase64(text)).toEqual({ badByte });
  });
});
