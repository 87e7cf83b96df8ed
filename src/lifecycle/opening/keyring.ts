import { damagedRecord, unknownLayout } from './errors.ts';
import { bytesOf, readJson, readKey, readList } from './record-forms.ts';

/** The key of each term. Their bytes cannot be read back. */
export type Keyring = ReadonlyMap<number, CryptoKey>;

const [headBytes, nonceBytes] = [5, 12];

/** Imports a key, and overwrites its bytes. */
export async function takeKey(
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

/** Opens nonce, ciphertext and tag of AES-GCM. Returns `undefined` if the tag is wrong. */
export async function decrypt(
  key: CryptoKey,
  sealed: Uint8Array,
  additional = '',
): Promise<Uint8Array | undefined> {
  const how = { name: 'AES-GCM', iv: sealed.subarray(0, nonceBytes), additionalData: bytesOf(additional) };
  return await crypto.subtle.decrypt(how, key, sealed.subarray(nonceBytes) as BufferSource).then(
    plain => new Uint8Array(plain),
    () => undefined,
  );
}

/** The term that a record claims. */
export function termOf(value: Uint8Array): number {
  return new DataView(value.buffer, value.byteOffset).getUint32(0);
}

/** Decrypts a record: term, format, then AES-GCM. Format 2 binds the record to its whole name. */
export async function openRecord(keyring: Keyring, name: string, value: Uint8Array): Promise<Uint8Array> {
  const format = value[headBytes - 1];
  if (format !== 1 && format !== 2) throw unknownLayout(name, 'is not encrypted in a known format');
  const key = keyring.get(termOf(value));
  if (key === undefined) throw unknownLayout(name, 'is not encrypted with a key of the keyring');
  const plain = await decrypt(key, value.subarray(headBytes), format === 2 ? name : '');
  if (plain === undefined) throw damagedRecord(name);
  return plain;
}

/** Opens `core/keyring`. It claims term 1, but the root key encrypts it. */
export async function openKeyring(rootKey: Uint8Array, name: string, value: Uint8Array): Promise<Keyring> {
  const plain = await openRecord(new Map([[1, await takeKey(rootKey)]]), name, value);
  try {
    const keyring = new Map<number, CryptoKey>();
    for (const { Term, Value } of readList(name, readJson(name, plain)['Keys'])) {
      if (typeof Term !== 'number') throw unknownLayout(name);
      keyring.set(Term, await takeKey(readKey(name, Value)));
    }
    return keyring;
  } finally {
    plain.fill(0);
  }
}
