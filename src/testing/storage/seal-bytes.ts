import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';

const nonceBytes = 12;
const tagBytes = 16;

/** AES-256-GCM: nonce, ciphertext, tag. Without a nonce, the same key and content give the same bytes. */
export function sealBytes(
  key: Uint8Array,
  plain: Uint8Array,
  nonce: Uint8Array = createHmac('sha256', key).update(plain).digest().subarray(0, nonceBytes),
  name = '',
): Uint8Array {
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  if (name !== '') cipher.setAAD(Buffer.from(name));
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** A record of a snapshot: the key term, format 2, and a ciphertext that is bound to this name. */
export function sealRecord(
  key: Uint8Array,
  term: number,
  name: string,
  plain: Uint8Array,
  nonce: Uint8Array = createHmac('sha256', key).update(name).update(plain).digest().subarray(0, nonceBytes),
): Uint8Array {
  const head = Buffer.from([0, 0, 0, 0, 2]);
  head.writeUInt32BE(term);
  return Buffer.concat([head, sealBytes(key, plain, nonce, name)]);
}

/** The decrypted bytes, or `undefined` if the key or the name is wrong. */
export function openBytes(key: Uint8Array, sealed: Uint8Array, name = ''): Uint8Array | undefined {
  if (sealed.length < nonceBytes + tagBytes) return undefined;
  const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, nonceBytes));
  if (name !== '') decipher.setAAD(Buffer.from(name));
  decipher.setAuthTag(sealed.subarray(-tagBytes));
  try {
    return Buffer.concat([decipher.update(sealed.subarray(nonceBytes, -tagBytes)), decipher.final()]);
  } catch {
    return undefined;
  }
}
