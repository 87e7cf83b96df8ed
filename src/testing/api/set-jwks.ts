import { createPublicKey, type JsonWebKey } from 'node:crypto';
import { InvalidInputError } from '../../core/errors.ts';
import {
  type PublishedJwks,
  type PublishedKey,
  publishedJwks,
  publishJwks,
} from '../cluster/published-jwks.ts';
import type { StateMark } from '../dispatch/checkpoint.ts';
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
  publishJwks(harness, new Map(publishedJwks(harness)).set(url, keys));
}

function readJwk(jwk: JsonWebKey | undefined, where: string): PublishedKey {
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

const marked = new WeakMap<StateMark, PublishedJwks>();

/** Adds the published keys to a checkpoint. */
export function markJwks(harness: Harness, mark: StateMark): StateMark {
  marked.set(mark, publishedJwks(harness));
  return mark;
}

/** Restores the keys of a checkpoint. */
export function resetJwks(harness: Harness, to: StateMark): void {
  publishJwks(harness, marked.get(to) ?? new Map());
}
