import { createHmac, createPrivateKey, createPublicKey } from 'node:crypto';
import type { Random } from '../../controls/seeded-random.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import { nonceBytes, open, seal } from './aead.ts';
import { keyBytes } from './derived-key.ts';
import { base64OrFail, KeyFailure } from './key-failure.ts';
import { type AeadName, keyType } from './key-types.ts';
import {
  modulusBytes,
  padOaep,
  padPkcs1,
  privateOperation,
  publicOperation,
  unpadOaep,
  unpadPkcs1,
} from './rsa-padding.ts';
import { splitVersioned } from './split-versioned.ts';
import { failIfSoftDeleted, type TransitKey, versionOf } from './transit-key.ts';

export interface CipherOptions {
  readonly context: Uint8Array;
  /** Base64 as sent. */
  readonly associatedData: string;
  /** RSA: PKCS #1 v1.5 instead of OAEP (Vault). */
  readonly pkcs1: boolean;
}

/** Encrypts a plaintext in base64 to `vault:v1:…`. Version 0 is the latest. */
export function encryptWithKey(
  key: TransitKey,
  requested: number,
  plaintext: string,
  options: CipherOptions,
  random: Random,
): { readonly ciphertext: string; readonly version: number } {
  failIfSoftDeleted(key);
  const { encryption, aead } = keyType(key.type);
  if (!encryption) throw new KeyFailure(`message encryption not supported for key type ${key.type}`);
  const bytes = base64OrFail(plaintext);
  const version = encryptionVersion(key, requested);
  const sealed = aead
    ? sealWith(key, aead, version, bytes, options, random)
    : rsaEncrypt(key, version, bytes, options.pkcs1, random);
  return { ciphertext: `vault:v${version}:${sealed.toBase64()}`, version };
}

/** Decrypts to a plaintext in base64. */
export function decryptWithKey(key: TransitKey, ciphertext: string, options: CipherOptions): string {
  failIfSoftDeleted(key);
  const { encryption, aead } = keyType(key.type);
  if (!encryption) throw new KeyFailure(`message decryption not supported for key type ${key.type}`);
  const { version, body } = readCiphertext(key, ciphertext);
  return (
    aead ? openWith(key, aead, version, body, options) : rsaDecrypt(key, version, body, options.pkcs1)
  ).toBase64();
}

function encryptionVersion(key: TransitKey, requested: number): number {
  if (requested === 0) return key.latest;
  if (requested < 0) throw new KeyFailure('requested version for encryption is negative');
  if (requested > key.latest) {
    throw new KeyFailure('requested version for encryption is higher than the latest key version');
  }
  if (requested < key.minEncryption) {
    throw new KeyFailure('requested version for encryption is less than the minimum encryption key version');
  }
  return requested;
}

function readCiphertext(
  key: TransitKey,
  ciphertext: string,
): { readonly version: number; readonly body: Uint8Array } {
  const { version: number, text } = splitVersioned(ciphertext, 'ciphertext');
  // Old keys numbered their first version 0.
  const version = number === 0 ? 1 : number;
  if (version > key.latest) throw new KeyFailure('invalid ciphertext: version is too new');
  if (version < key.minDecryption) {
    throw new KeyFailure('ciphertext or signature version is disallowed by policy (too old)');
  }
  const body = decodeBase64(text);
  if (!(body instanceof Uint8Array)) throw new KeyFailure('invalid ciphertext: could not decode base64');
  return { version, body };
}

/** The encryption key, and the key that derives a convergent nonce from the plaintext. */
function workingKeys(
  key: TransitKey,
  version: number,
  context: Uint8Array,
): { readonly sealing: Uint8Array; readonly nonce: Uint8Array } {
  const size = keyType(key.type).keyBytes as number;
  const bytes = keyBytes(key, version, context, key.convergent ? size + 32 : size);
  if (bytes.length < size) throw new KeyFailure('could not derive enc key, length not correct', true);
  return { sealing: bytes.subarray(0, size), nonce: bytes.subarray(size) };
}

function associatedBytes(text: string): Uint8Array {
  const decoded = decodeBase64(text);
  if (decoded instanceof Uint8Array) return decoded;
  throw new KeyFailure(
    `unable to get associated_data/additional_data from factory[0]: illegal base64 data at input byte ${decoded.badByte}`,
    true,
  );
}

function sealWith(
  key: TransitKey,
  aead: AeadName,
  version: number,
  plaintext: Uint8Array,
  { context, associatedData }: CipherOptions,
  random: Random,
): Uint8Array {
  const keys = workingKeys(key, version, context);
  const associated = associatedBytes(associatedData);
  const size = nonceBytes(aead);
  const nonce = key.convergent
    ? createHmac('sha256', keys.nonce).update(plaintext).digest().subarray(0, size)
    : random.bytes(size);
  return seal(aead, keys.sealing, nonce, plaintext, associated);
}

function openWith(
  key: TransitKey,
  aead: AeadName,
  version: number,
  sealed: Uint8Array,
  { context, associatedData }: CipherOptions,
): Uint8Array {
  const keys = workingKeys(key, version, context);
  const associated = associatedBytes(associatedData);
  if (sealed.length < nonceBytes(aead)) throw new KeyFailure('invalid ciphertext length');
  return open(aead, keys.sealing, sealed, associated);
}

function rsaEncrypt(
  key: TransitKey,
  version: number,
  plaintext: Uint8Array,
  pkcs1: boolean,
  random: Random,
): Uint8Array {
  const publicKey = createPublicKey(versionOf(key, version).publicKey);
  const size = modulusBytes(publicKey);
  const padded = pkcs1 ? padPkcs1(size, plaintext, random) : padOaep(size, plaintext, random);
  return publicOperation(publicKey, padded) as Uint8Array;
}

function rsaDecrypt(key: TransitKey, version: number, sealed: Uint8Array, pkcs1: boolean): Uint8Array {
  const privateKey = createPrivateKey(versionOf(key, version).key);
  const padded =
    sealed.length === modulusBytes(privateKey) ? privateOperation(privateKey, sealed) : undefined;
  const plaintext = padded && (pkcs1 ? unpadPkcs1(padded) : unpadOaep(padded));
  if (plaintext === undefined) {
    throw new KeyFailure('failed to RSA decrypt the ciphertext: crypto/rsa: decryption error', true);
  }
  return plaintext;
}
