import { isVaultError } from '../../core/errors.ts';
import { damagedRecord, unknownLayout } from './errors.ts';
import { bytesOf, readJson, readKey, readList } from './record-parsers.ts';

/** The encryption key of each term. The keys are not extractable. */
export type Keyring = ReadonlyMap<number, CryptoKey>;

const [headerBytes, nonceBytes] = [5, 12];

/** Imports a key, and overwrites its bytes. */
export async function importKey(
  bytes: Uint8Array,
  algorithm: 'AES-GCM' | { readonly name: 'HMAC'; readonly hash: string } = 'AES-GCM',
  use: 'decrypt' | 'encrypt' | 'sign' = 'decrypt',
): Promise<CryptoKey> {
  try {
    return await crypto.subtle.importKey('raw', bytes as BufferSource, algorithm, false, [use]);
  } finally {
    bytes.fill(0);
  }
}

/**
 * Decrypts an AES-GCM message that consists of nonce, ciphertext and tag. Returns `undefined` if the tag is
 * wrong.
 */
export async function decrypt(
  key: CryptoKey,
  sealed: Uint8Array,
  additionalData = '',
): Promise<Uint8Array | undefined> {
  const params = {
    name: 'AES-GCM',
    iv: sealed.subarray(0, nonceBytes),
    additionalData: bytesOf(additionalData),
  };
  return await crypto.subtle.decrypt(params, key, sealed.subarray(nonceBytes) as BufferSource).then(
    plain => new Uint8Array(plain),
    () => undefined,
  );
}

/** Returns the key term in the header of a record. */
export function termOf(value: Uint8Array): number {
  return new DataView(value.buffer, value.byteOffset).getUint32(0);
}

/**
 * Decrypts a record, which consists of a term, a format byte and an AES-GCM message. Format 2 also
 * authenticates the record's full name.
 */
export async function decryptRecord(keyring: Keyring, name: string, value: Uint8Array): Promise<Uint8Array> {
  const format = value[headerBytes - 1];
  if (format !== 1 && format !== 2) throw unknownLayout(name, 'is not encrypted in a known format');
  const key = keyring.get(termOf(value));
  if (key === undefined) throw unknownLayout(name, 'is not encrypted with a key of the keyring');
  const plain = await decrypt(key, value.subarray(headerBytes), format === 2 ? name : '');
  if (plain === undefined) throw damagedRecord(name);
  return plain;
}

/** Returns whether a key decrypts `core/keyring`. The key stays intact. */
export async function isRootKey(key: Uint8Array, name: string, value: Uint8Array): Promise<boolean> {
  try {
    const plain = await decryptRecord(new Map([[1, await importKey(new Uint8Array(key))]]), name, value);
    plain.fill(0);
    return true;
  } catch (error) {
    if (isVaultError(error, 'SNAPSHOT_INVALID')) return false;
    throw error;
  }
}

/** Decrypts `core/keyring`. Its header says term 1, but it is encrypted with the root key. */
export async function decryptKeyring(rootKey: Uint8Array, name: string, value: Uint8Array): Promise<Keyring> {
  const plain = await decryptRecord(new Map([[1, await importKey(rootKey)]]), name, value);
  try {
    const keyring = new Map<number, CryptoKey>();
    for (const { Term, Value } of readList(name, readJson(name, plain)['Keys'])) {
      if (typeof Term !== 'number') throw unknownLayout(name);
      keyring.set(Term, await importKey(readKey(name, Value)));
    }
    return keyring;
  } finally {
    plain.fill(0);
  }
}
