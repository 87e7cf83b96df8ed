import { createPublicKey, type KeyObject } from 'node:crypto';

/** Exports a copy of the key, because exporting a JWK from a result of `generateKeyPairSync` can deadlock Node. */
export function publicJwk(publicKey: KeyObject): JsonWebKey {
  return createPublicKey(publicKey.export({ type: 'spki', format: 'pem' })).export({ format: 'jwk' });
}
