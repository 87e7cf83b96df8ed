import { createHash, createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import type { Random } from '../../controls/seeded-random.ts';
import type { HashAlgorithm } from '../../endpoint/hash-algorithms.ts';
import { fromBase64Url } from '../../engine-parts/big-integers.ts';
import { ecdsaSign, ecdsaVerify } from '../../engine-parts/ecdsa.ts';
import { ed25519Key, ed25519Sign, ed25519Verify } from '../../engine-parts/ed25519.ts';
import { decodeBase64, decodeBase64Url } from '../../wire/go-base64.ts';
import { keyBytes } from './derived-key.ts';
import { fromAsn1, fromJws, toAsn1, toJws } from './ecdsa-encoding.ts';
import { KeyFailure } from './key-failure.ts';
import { keyType } from './key-types.ts';
import {
  isPss,
  modulusBytes,
  padPss,
  padSignature,
  privateOperation,
  publicOperation,
} from './rsa-padding.ts';
import { splitVersioned } from './split-versioned.ts';
import { failIfSoftDeleted, type TransitKey, versionOf } from './transit-key.ts';

export interface SignOptions {
  readonly hash: HashAlgorithm;
  readonly prehashed: boolean;
  readonly marshaling: 'asn1' | 'jws';
  /** For RSA. An empty string means `pss`. */
  readonly algorithm: string;
  /** For PSS: a number of bytes, or Go's constant for a named length such as `auto`. */
  readonly saltLength: number;
  readonly context: Uint8Array;
  /** Whether ECDSA of an empty hash fails, as it does in newer Go versions. */
  readonly rejectsEmpty: boolean;
}

export const saltAuto = 0;
export const saltEqualsHash = -1;

/** `vault:v1:…` and, for a derived key, its public key. Version 0 is the latest. */
export function signWithKey(
  key: TransitKey,
  requested: number,
  input: Uint8Array,
  options: SignOptions,
  random: Random,
): { readonly signature: string; readonly version: number; readonly publicKey: string | undefined } {
  failIfSoftDeleted(key, true);
  const version = signingVersion(key, requested);
  const { signature, publicKey } = rawSignature(key, version, input, options, random);
  const text =
    options.marshaling === 'jws' ? Buffer.from(signature).toString('base64url') : signature.toBase64();
  return { signature: `vault:v${version}:${text}`, version, publicKey };
}

function signingVersion(key: TransitKey, requested: number): number {
  if (requested === 0) return key.latest;
  if (requested < 0) throw new KeyFailure('requested version for signing is negative', true);
  if (requested > key.latest) {
    throw new KeyFailure('requested version for signing is higher than the latest key version', true);
  }
  if (requested < key.minEncryption) {
    throw new KeyFailure(
      'requested version for signing is less than the minimum encryption key version',
      true,
    );
  }
  if (requested < key.minDecryption) throw new KeyFailure('no such key version', true);
  return requested;
}

function rawSignature(
  key: TransitKey,
  version: number,
  input: Uint8Array,
  options: SignOptions,
  random: Random,
): { readonly signature: Uint8Array; readonly publicKey?: string } {
  const { curve } = keyType(key.type);
  if (key.type === 'ed25519') {
    const pair = ed25519Pair(key, version, options.context);
    return {
      signature: ed25519Sign(pair.privateKey, input),
      ...(key.derived && { publicKey: pair.publicKey.toBase64() }),
    };
  }
  const hashed = hashOf(input, options);
  if (curve && hashed.length === 0 && options.rejectsEmpty) {
    throw new KeyFailure('ecdsa: hash cannot be empty', true);
  }
  const privateKey = createPrivateKey(versionOf(key, version).key);
  if (curve === undefined) return { signature: rsaSign(privateKey, hashed, options, random) };
  const scalar = fromBase64Url(String(privateKey.export({ format: 'jwk' }).d));
  const numbers = ecdsaSign(curve, scalar, hashed, random);
  return { signature: options.marshaling === 'jws' ? toJws(curve, numbers) : toAsn1(numbers) };
}

export function verifyWithKey(
  key: TransitKey,
  signature: string,
  input: Uint8Array,
  options: SignOptions,
): boolean {
  failIfSoftDeleted(key);
  const { version, body } = readSignature(key, signature, options.marshaling);
  const { curve } = keyType(key.type);
  if (key.type === 'ed25519') {
    return ed25519Verify(ed25519Pair(key, version, options.context).publicKey, input, body);
  }
  const hashed = hashOf(input, options);
  const publicKey = createPublicKey(versionOf(key, version).publicKey);
  if (curve === undefined) return rsaVerify(publicKey, hashed, body, options);
  const numbers = options.marshaling === 'jws' ? fromJws(body) : fromAsn1(body);
  const { x, y } = publicKey.export({ format: 'jwk' });
  return ecdsaVerify(curve, [fromBase64Url(String(x)), fromBase64Url(String(y))], hashed, numbers);
}

function readSignature(
  key: TransitKey,
  signature: string,
  marshaling: SignOptions['marshaling'],
): { readonly version: number; readonly body: Uint8Array } {
  const { version, text } = splitVersioned(signature, 'signature');
  if (version > key.latest) throw new KeyFailure('invalid signature: version is too new');
  if (version < key.minDecryption) {
    throw new KeyFailure('ciphertext or signature version is disallowed by policy (too old)');
  }
  const body = marshaling === 'jws' ? decodeBase64Url(text) : decodeBase64(text);
  if (!(body instanceof Uint8Array)) throw new KeyFailure('invalid base64 signature value');
  return { version, body };
}

function hashOf(input: Uint8Array, { hash, prehashed }: SignOptions): Uint8Array {
  return prehashed ? input : createHash(hash.digest).update(input).digest();
}

/** The key pair of a version. For a derived key, that of the context. */
function ed25519Pair(key: TransitKey, version: number, context: Uint8Array): ReturnType<typeof ed25519Key> {
  try {
    return ed25519Key(keyBytes(key, version, context, 32));
  } catch (error) {
    if (!(error instanceof KeyFailure) || !key.derived || context.length > 0) throw error;
    throw new KeyFailure(`error deriving key: ${error.text}`, true);
  }
}

function rsaSign(key: KeyObject, hashed: Uint8Array, options: SignOptions, random: Random): Uint8Array {
  const size = modulusBytes(key);
  const padded = paddedForSigning(size, hashed, options, random);
  return privateOperation(key, padded) as Uint8Array;
}

function paddedForSigning(
  size: number,
  hashed: Uint8Array,
  { hash, algorithm, saltLength }: SignOptions,
  random: Random,
): Uint8Array {
  const isHash = hashed.length === hash.bytes;
  if (algorithm === 'pkcs1v15') {
    if (!isHash && hash.digest !== '') throw new KeyFailure('crypto/rsa: input must be hashed message', true);
    const padded = padSignature(size, hashed, hash);
    if (padded === undefined) throw new KeyFailure('crypto/rsa: message too long for RSA key size', true);
    return padded;
  }
  checkPss(size, algorithm, hash, saltLength, true);
  if (!isHash) throw new KeyFailure('crypto/rsa: input must be hashed with given hash', true);
  const salt = saltBytes(saltLength, hash) ?? size - 2 - hash.bytes;
  return padPss(size, hashed, hash, random.bytes(salt));
}

function rsaVerify(
  key: KeyObject,
  hashed: Uint8Array,
  signature: Uint8Array,
  { hash, algorithm, saltLength }: SignOptions,
): boolean {
  const size = modulusBytes(key);
  if (algorithm !== 'pkcs1v15') checkPss(size, algorithm, hash, saltLength, false);
  const padded = signature.length === size ? publicOperation(key, signature) : undefined;
  if (padded === undefined) return false;
  if (algorithm !== 'pkcs1v15') return isPss(padded, hashed, hash, saltBytes(saltLength, hash));
  const wanted =
    hash.digest !== '' && hashed.length !== hash.bytes ? undefined : padSignature(size, hashed, hash);
  return wanted !== undefined && Buffer.compare(wanted, padded) === 0;
}

function checkPss(
  size: number,
  algorithm: string,
  hash: HashAlgorithm,
  saltLength: number,
  internal: boolean,
): void {
  if (algorithm !== '' && algorithm !== 'pss') {
    throw new KeyFailure(`unsupported rsa signature algorithm ${algorithm}`, true);
  }
  if (saltLength > size - 2 - hash.bytes) {
    throw new KeyFailure(`requested salt length ${saltLength} is invalid`, internal);
  }
}

/** The length of the salt. `undefined`: as long as possible, or any. */
function saltBytes(saltLength: number, hash: HashAlgorithm): number | undefined {
  if (saltLength === saltAuto) return undefined;
  return saltLength === saltEqualsHash ? hash.bytes : saltLength;
}
