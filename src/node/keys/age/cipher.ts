import { createCipheriv } from 'node:crypto';

export const algorithm = 'chacha20-poly1305';

export const tagBytes = 16;

/** For a key that encrypts only once. */
export const noNonce: Uint8Array = new Uint8Array(12);

/** Encrypts with ChaCha20-Poly1305; the tag stands at the end. */
export function encrypt(key: Uint8Array, nonce: Uint8Array, plaintext: Uint8Array): Buffer {
  const cipher = createCipheriv(algorithm, key, nonce, { authTagLength: tagBytes });
  return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}
