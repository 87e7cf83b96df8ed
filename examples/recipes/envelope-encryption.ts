/**
 * Encrypts large data locally, with a data key that the transit key `orders` protects.
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { Transit } from '@org/vault-lifecycle/engines';

/** Store all four fields, because decryption needs each of them. */
export interface Envelope {
  key: string;
  iv: Uint8Array;
  body: Uint8Array;
  tag: Uint8Array;
}

export async function encrypt(engine: Transit, data: Uint8Array): Promise<Envelope> {
  const key = await engine.generateDataKey('orders');
  const iv = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', key.plaintext, iv);
  const body = Buffer.concat([cipher.update(data), cipher.final()]);
  key.plaintext.fill(0);
  return { key: key.ciphertext, iv, body, tag: cipher.getAuthTag() };
}

export async function decrypt(engine: Transit, { key, iv, body, tag }: Envelope): Promise<Uint8Array> {
  const dataKey = await engine.decrypt('orders', key);
  const decipher = createDecipheriv('aes-256-gcm', dataKey, iv, { authTagLength: 16 }).setAuthTag(tag);
  dataKey.fill(0);
  return Buffer.concat([decipher.update(body), decipher.final()]);
}
