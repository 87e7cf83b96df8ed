/** An all-zero nonce, which is safe only for a key that is used once. */
export const zeroNonce: Uint8Array = new Uint8Array(12);

/** Encrypts with ChaCha20-Poly1305, and appends the authentication tag. Bun has this cipher only in Web Crypto. */
export async function encrypt(key: Uint8Array, nonce: Uint8Array, plaintext: Uint8Array): Promise<Buffer> {
  const name = 'ChaCha20-Poly1305';
  const { subtle } = process.getBuiltinModule('node:crypto');
  const imported = await subtle.importKey('raw-secret', key as Uint8Array<ArrayBuffer>, name, false, [
    'encrypt',
  ]);
  const algorithm = { name, iv: nonce as Uint8Array<ArrayBuffer> };
  return Buffer.from(await subtle.encrypt(algorithm, imported, plaintext as Uint8Array<ArrayBuffer>));
}
