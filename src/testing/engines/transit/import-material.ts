import { constants, createDecipheriv, createPrivateKey, type KeyObject, privateDecrypt } from 'node:crypto';
import type { Random } from '../../controls/seeded-random.ts';
import { ed25519Key } from '../../engine-parts/ed25519.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { KeyFailure } from './key-failure.ts';
import { type KeyTypeName, keyType } from './key-types.ts';
import { publicPem } from './new-key.ts';
import { modulusBytes } from './rsa-padding.ts';
import type { KeyVersion } from './transit-key.ts';

const wrappedKeyBytes = 512;
const hashFunctions = new Set(['sha1', 'sha224', 'sha256', 'sha384', 'sha512']);

/** Unwraps an imported key: an AES key encrypted with the wrapping key, then the key itself (RFC 5649). */
export function unwrapImport(
  ciphertext: string,
  hashFunction: string,
  wrappingPem: () => string,
): Uint8Array {
  const oaepHash = hashFunction.toLowerCase();
  if (!hashFunctions.has(oaepHash)) throw errorResponse(`unknown hash function: ${hashFunction}`);
  const bytes = decodeBase64(ciphertext);
  if (!(bytes instanceof Uint8Array)) {
    throw multiErrorResponse(`illegal base64 data at input byte ${bytes.badByte}`);
  }
  if (bytes.length <= wrappedKeyBytes) throw multiErrorResponse('provided ciphertext is too short');
  const ephemeral = openOaep(bytes.subarray(0, wrappedKeyBytes), oaepHash, wrappingPem());
  const wrapped = bytes.subarray(wrappedKeyBytes);
  if (wrapped.length < 16) throw multiErrorResponse('kwp: wrapped key size too small');
  if (ephemeral.length !== 32 || wrapped.length % 8 !== 0) {
    throw new UnsupportedByFake('an import with another ephemeral key or an odd length');
  }
  try {
    const decipher = createDecipheriv('id-aes256-wrap-pad', ephemeral, Buffer.from('a65959a6', 'hex'));
    return Buffer.concat([decipher.update(wrapped), decipher.final()]);
  } catch {
    throw multiErrorResponse('kwp: unwrap failed integrity check');
  }
}

function openOaep(sealed: Uint8Array, oaepHash: string, key: string): Uint8Array {
  try {
    return privateDecrypt({ key, padding: constants.RSA_PKCS1_OAEP_PADDING, oaepHash }, sealed);
  } catch {
    throw multiErrorResponse('crypto/rsa: decryption error');
  }
}

/** A version from imported key bytes. */
export function importedVersion(
  type: KeyTypeName,
  bytes: Uint8Array,
  createdMs: number,
  random: Random,
): KeyVersion {
  const { keyBytes } = keyType(type);
  const wrongSize = type === 'hmac' ? bytes.length < 32 || bytes.length > 512 : bytes.length !== keyBytes;
  if (type === 'hmac' || keyBytes !== undefined) {
    if (wrongSize) throw new KeyFailure(`invalid key size ${bytes.length} bytes for key type ${type}`, true);
    const key = bytes.toBase64();
    const hmacKey = type === 'hmac' ? key : random.bytes(32).toBase64();
    return { createdMs, key, hmacKey, publicKey: '' };
  }
  const key = readPkcs8(bytes);
  checkAsymmetric(type, key);
  const hmacKey = random.bytes(32).toBase64();
  if (type === 'ed25519') {
    const seed = Buffer.from(String(key.export({ format: 'jwk' }).d), 'base64url');
    const pair = ed25519Key(seed);
    return { createdMs, key: pair.privateKey.toBase64(), hmacKey, publicKey: pair.publicKey.toBase64() };
  }
  const pem = keyType(type).curve
    ? key.export({ type: 'sec1', format: 'pem' }).toString().trim()
    : key.export({ type: 'pkcs1', format: 'pem' }).toString();
  return { createdMs, key: pem, hmacKey, publicKey: publicPem(pem) };
}

function readPkcs8(bytes: Uint8Array): KeyObject {
  try {
    return createPrivateKey({ key: Buffer.from(bytes), format: 'der', type: 'pkcs8' });
  } catch {
    throw new UnsupportedByFake('an import of bytes that are not a PKCS #8 key');
  }
}

const goTypes: Readonly<Record<string, string>> = {
  rsa: '*rsa.PrivateKey',
  ec: '*ecdsa.PrivateKey',
  ed25519: 'ed25519.PrivateKey',
};
const curveNames: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
};

function checkAsymmetric(type: KeyTypeName, key: KeyObject): void {
  const { curve, rsaBits } = keyType(type);
  const kind = curve ? 'ec' : rsaBits ? 'rsa' : 'ed25519';
  const got = key.asymmetricKeyType ?? '';
  if (got !== kind) {
    throw new KeyFailure(`invalid key type: expected ${type}, got ${goTypes[got] ?? got}`, true);
  }
  const has = curveNames[key.asymmetricKeyDetails?.namedCurve ?? ''];
  if (curve && has !== curve) throw new KeyFailure(`invalid curve: expected ${curve}, got ${has}`, true);
  if (rsaBits && modulusBytes(key) !== rsaBits / 8) {
    throw new KeyFailure(
      `invalid key size: expected ${rsaBits / 8} bytes, got ${modulusBytes(key)} bytes`,
      true,
    );
  }
}
