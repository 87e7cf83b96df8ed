import { createCipheriv } from 'node:crypto';

export const algorithm = 'chacha20-poly1305';

export const tagBytes = 16;

/** An all-zero nonce, which is safe only for a key that is used once. */
export const zeroNonce: Uint8Array = new Uint8Array(12);

/** Encrypts with ChaCha20-Poly1305, and appends the authentication tag. */
export function encrypt(key: Uint8Array, nonce: Uint8Array, plaintext: Uint8Array): Buffer {
  const cipher = createCipheriv(algorithm, key, nonce, { authTagLength: tagBytes });
  return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}
