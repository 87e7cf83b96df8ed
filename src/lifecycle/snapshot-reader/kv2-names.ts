import { concatBytes } from '../../core/bytes.ts';
import { sha256Hex } from './index-snapshot.ts';
import { importKey } from './keyring.ts';
import { bytesOf } from './record-parsers.ts';

/** Returns the name of the record that holds the data of one version. */
export function versionName(salt: string, path: string, version: number): string {
  const hash = sha256Hex(bytesOf(`${salt}${path}|${version}`));
  return `versions/${hash.slice(0, 3)}/${hash.slice(3)}`;
}

export function segmentsOf(path: string): string[] {
  return path.split('/').filter(Boolean);
}

/**
 * Derives the key for {@link metadataName}, and overwrites `bytes`. HKDF-SHA256 is computed step by step,
 * because Node's implementation rejects a context of more than 1,024 bytes, and paths can be longer.
 */
export async function deriveNamesKey(bytes: Uint8Array): Promise<CryptoKey> {
  return await importHmacKey(await hmac(await importHmacKey(new Uint8Array(32)), bytes));
}

/**
 * Returns the name of the record that holds the metadata of a secret, or the name of a folder of such
 * records. The engine encrypts each path segment deterministically, with a key derived from its folder, so
 * one secret can be found without decrypting any other.
 */
export async function metadataName(key: CryptoKey, backendUuid: string, path: string): Promise<string> {
  let context = `${backendUuid}/metadata`;
  let name = 'metadata';
  for (const segment of segmentsOf(path)) {
    const cipherKey = await hmac(key, bytesOf(`${context}\x01`));
    const nonceKey = await importHmacKey(
      await hmac(key, concatBytes([cipherKey, bytesOf(`${context}\x02`)])),
    );
    const iv = (await hmac(nonceKey, bytesOf(segment))).slice(0, 12);
    const aes = await importKey(cipherKey, 'AES-GCM', 'encrypt');
    const sealed = await crypto.subtle.encrypt(
      { name: 'AES-GCM', iv },
      aes,
      bytesOf(segment) as BufferSource,
    );
    name += `/${base62(bytesOf(`1:${concatBytes([iv, new Uint8Array(sealed)]).toBase64()}`))}`;
    context += `/${segment}`;
  }
  return name;
}

function importHmacKey(bytes: Uint8Array): Promise<CryptoKey> {
  return importKey(bytes, { name: 'HMAC', hash: 'SHA-256' }, 'sign');
}

/** Overwrites `message`, which may hold a key. */
async function hmac(key: CryptoKey, message: Uint8Array): Promise<Uint8Array> {
  try {
    return new Uint8Array(await crypto.subtle.sign('HMAC', key, message as BufferSource));
  } finally {
    message.fill(0);
  }
}

function base62(bytes: Uint8Array): string {
  const digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
  let text = '';
  for (let left = BigInt(`0x${bytes.toHex()}`); left > 0n; left /= 62n)
    text = digits[Number(left % 62n)] + text;
  return text;
}
