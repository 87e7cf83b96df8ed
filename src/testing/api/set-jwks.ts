import { createPublicKey, type webcrypto } from 'node:crypto';
import { InvalidInputError } from '../../core/errors.ts';
import type { PublishedKey } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';

/** Replaces the keys that an identity provider publishes at a URL. */
export function setJwks(harness: Harness, url: string, jwks: { readonly keys: readonly object[] }): void {
  harness.life.check('setJwks');
  if (typeof url !== 'string' || !/^https?:\/\/[^/]/i.test(url)) {
    throw new InvalidInputError(
      'setJwks url',
      'must be the jwks_url or oidc_discovery_url of the configuration, as a string such as "https://id.example"',
    );
  }
  if (!Array.isArray(jwks?.keys))
    throw new InvalidInputError('setJwks jwks', 'must be a JWK Set, an object with a list "keys"');
  const keys = jwks.keys.map((jwk, index) => readJwk(jwk, `setJwks jwks.keys[${index}]`));
  // Checkpoints share the old map.
  harness.jwks = new Map(harness.jwks).set(url, keys);
}

function readJwk(jwk: (webcrypto.JsonWebKey & { kid?: unknown }) | undefined, where: string): PublishedKey {
  const invalid = (): InvalidInputError =>
    new InvalidInputError(
      where,
      'must be a public RSA, P-256, P-384, P-521 or Ed25519 key, as publicKey.export({ format: "jwk" }) returns it',
    );
  // A server verifies nothing with a private key, whereas Node would derive the public one.
  if (jwk?.d !== undefined || !(jwk?.kty === 'RSA' || /^(P-(256|384|521)|Ed25519)$/.test(String(jwk?.crv))))
    throw invalid();
  const kid = jwk?.['kid'] ?? '';
  if (typeof kid !== 'string') throw new InvalidInputError(`${where}.kid`, 'must be a string');
  try {
    return { kid, key: createPublicKey({ key: { ...jwk }, format: 'jwk' }) };
  } catch {
    throw invalid();
  }
}
