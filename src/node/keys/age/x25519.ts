import { createPublicKey, diffieHellman, generateKeyPairSync, hkdfSync, type KeyObject } from 'node:crypto';
import { InvalidInputError } from '../../../core/errors.ts';
import { decodeBech32 } from './bech32.ts';
import { encrypt, zeroNonce } from './cipher.ts';
import { base64Text, type Stanza } from './header.ts';

// The ASN.1 (SPKI) prefix of a 32-byte X25519 public key.
const spkiPrefix = Buffer.from('302a300506032b656e032100', 'hex');
const info = 'age-encryption.org/v1/X25519';

/**
 * Reads the public key of a holder (`age1…`, as `age-keygen` prints it).
 *
 * @throws {@link InvalidInputError} if the key is invalid. The error never quotes the text, because it may be
 *   a secret key.
 */
export function readRecipient(text: string, where: string): Uint8Array {
  const key = typeof text === 'string' ? decodeBech32(bareKey(text)) : undefined;
  if (key?.prefix === 'age' && key.bytes.length === 32) {
    // A low-order point yields a shared secret that anyone can compute.
    if (sharedSecret(generateKeyPairSync('x25519').privateKey, key.bytes) !== undefined) return key.bytes;
    throw new InvalidInputError(
      where,
      'is an insecure public key (a low-order point); generate a new one with age-keygen',
    );
  }
  if (/age-secret-key-/i.test(text))
    throw new InvalidInputError(
      where,
      'is a secret key. Its holder must never hand it out: generate a new one, and give the line "public key" (age1...)',
    );
  const known = /^\s*ssh-/.test(text)
    ? 'is an SSH key'
    : /\bage1\w*1/i.test(text)
      ? 'is a plugin or post-quantum key'
      : undefined;
  throw new InvalidInputError(
    where,
    `${known ?? 'is mistyped or cut off'}; give the line "public key" (age1...) that age-keygen prints`,
  );
}

/** Removes quotes, and the label that `age-keygen` prints or writes before a public key. */
function bareKey(text: string): string {
  return text
    .trim()
    .replace(/^(?:# created:.*\s+)?#?\s*public key:\s*/i, '')
    .replace(/^(["'])(.*)\1$/, '$2');
}

/** Returns whether two public keys belong to the same secret key, even if they are encoded differently. */
export function isSameRecipient(one: Uint8Array, other: Uint8Array): boolean {
  const { privateKey } = generateKeyPairSync('x25519');
  const [mine, theirs] = [sharedSecret(privateKey, one), sharedSecret(privateKey, other)];
  return mine !== undefined && theirs !== undefined && mine.equals(theirs);
}

/** Wraps the file key for one recipient. */
export async function wrapFileKey(fileKey: Uint8Array, recipient: Uint8Array): Promise<Stanza> {
  const { privateKey, publicKey } = generateKeyPairSync('x25519');
  const share = rawPublicKey(publicKey);
  const secret = sharedSecret(privateKey, recipient);
  if (secret === undefined)
    throw new InvalidInputError('recipient', 'is an insecure public key (a low-order point)');
  const wrapKey = deriveWrapKey(secret, share, recipient);
  const body = await encrypt(wrapKey, zeroNonce, fileKey);
  wrapKey.fill(0);
  return { args: ['X25519', base64Text(share)], body };
}

/** Returns the Diffie-Hellman shared secret, or `undefined` for a low-order point. */
export function sharedSecret(privateKey: KeyObject, point: Uint8Array): Buffer | undefined {
  const key = Buffer.concat([spkiPrefix, point]);
  const publicKey = createPublicKey({ key, format: 'der', type: 'spki' });
  try {
    const secret = diffieHellman({ privateKey, publicKey });
    return secret.some(byte => byte !== 0) ? secret : undefined;
  } catch {
    // OpenSSL throws instead of returning an all-zero secret.
    return undefined;
  }
}

export function deriveWrapKey(secret: Buffer, share: Uint8Array, recipient: Uint8Array): Uint8Array {
  const key = new Uint8Array(hkdfSync('sha256', secret, Buffer.concat([share, recipient]), info, 32));
  secret.fill(0);
  return key;
}

export function rawPublicKey(key: KeyObject): Buffer {
  return key.export({ format: 'der', type: 'spki' }).subarray(spkiPrefix.length);
}
