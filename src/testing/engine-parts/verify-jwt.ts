import { constants, createPublicKey, type KeyObject, verify } from 'node:crypto';
import { GoSyntaxError, parseGoJson } from '../wire/go-json-parse.ts';
import type { JsonObject } from '../wire/json.ts';
import { refuse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** The algorithms that a configuration may allow. Default: all. */
export const algorithms: readonly string[] = [
  ...['RS256', 'RS384', 'RS512', 'ES256', 'ES384', 'ES512', 'PS256', 'PS384', 'PS512', 'EdDSA'],
];

const curves: Readonly<Record<string, string>> = {
  ES256: 'prime256v1',
  ES384: 'secp384r1',
  ES512: 'secp521r1',
};

/** A token that was signed with one of the keys. */
export interface VerifiedJwt {
  readonly algorithm: string;
  readonly claims: JsonObject;
}

/** Parses a compact token and verifies its signature, unless `any` key will do. Throws the server's refusal. */
export function verifyJwt(text: string, keys: readonly KeyObject[] | 'any'): VerifiedJwt {
  const parts = text.replace(/\s/g, '').split('.');
  const [head, payload, tail] = parts;
  if (parts.length !== 3 || head === undefined || payload === undefined || tail === undefined) {
    throw wrong('go-jose/go-jose: compact JWS format must have three parts');
  }
  const [headBytes, payloadBytes, signature] = [decode(head), decode(payload), decode(tail)];
  const header = parseHeader(headBytes.toString('utf8'));
  const signed = Buffer.from(`${head}.${payload}`);
  const algorithm = typeof header['alg'] === 'string' ? header['alg'] : '';
  // critical extensions are not supported
  const isPlain = header['crit'] === undefined;
  if (!isPlain || (keys !== 'any' && !keys.some(key => isSignedBy(key, algorithm, signed, signature)))) {
    throw wrong('no known key successfully validated the token signature');
  }
  return { algorithm, claims: parseClaims(payloadBytes.toString('utf8')) };
}

function isSignedBy(key: KeyObject, algorithm: string, signed: Buffer, signature: Buffer): boolean {
  if (!algorithms.includes(algorithm) || signature.length === 0) return false;
  const hash = `sha${algorithm.slice(2)}`;
  switch (algorithm.slice(0, 2)) {
    case 'RS':
      return key.asymmetricKeyType === 'rsa' && verify(hash, signed, key, signature);
    case 'PS': {
      const padding = constants.RSA_PKCS1_PSS_PADDING;
      return key.asymmetricKeyType === 'rsa' && verify(hash, signed, { key, padding }, signature);
    }
    case 'ES':
      return (
        key.asymmetricKeyType === 'ec' &&
        key.asymmetricKeyDetails?.namedCurve === curves[algorithm] &&
        verify(hash, signed, { key, dsaEncoding: 'ieee-p1363' }, signature)
      );
    default:
      return key.asymmetricKeyType === 'ed25519' && verify(null, signed, key, signature);
  }
}

function decode(text: string): Buffer {
  const odd = text.search(/[^\w-]/);
  const at = odd !== -1 ? odd : text.length % 4 === 1 ? text.length - 1 : -1;
  if (at !== -1) throw wrong(`illegal base64 data at input byte ${at}`);
  return Buffer.from(text, 'base64url');
}

function parseHeader(text: string): JsonObject {
  try {
    const header = parseGoJson(text, 'v2');
    if (typeof header === 'object' && header !== null && !Array.isArray(header)) return header as JsonObject;
  } catch (error) {
    if (error instanceof GoSyntaxError) throw wrong(error.text);
    throw error;
  }
  throw new UnsupportedByFake('a JWT whose header is not a JSON object');
}

function parseClaims(text: string): JsonObject {
  try {
    const claims = JSON.parse(text) as unknown;
    if (typeof claims === 'object' && claims !== null && !Array.isArray(claims)) return claims as JsonObject;
  } catch {
    // reported below
  }
  throw new UnsupportedByFake('a signed JWT whose claims are not a JSON object');
}

function wrong(text: string): ReturnType<typeof refuse> {
  return refuse(`error validating token: error verifying token signature: ${text}`);
}

export const trailingData = 'unexpected trailing data after parsed PEM block';

/** Whether anything follows the first PEM block, such as a second key. */
export function hasTrailingData(pem: string): boolean {
  return /-----END [A-Z0-9 ]+-----\s*\S/.test(pem);
}

/** A public key from the configuration. Throws the server's refusal. */
export function readPublicKey(pem: string): KeyObject {
  if (!/-----BEGIN [A-Z0-9 ]+-----.*-----END [A-Z0-9 ]+-----/s.test(pem)) {
    throw refuse('error parsing public key: data does not contain any valid public keys');
  }
  try {
    const [, firstType = ''] = /-----BEGIN ([A-Z0-9 ]+)-----/.exec(pem) ?? [];
    if (/^((RSA )?PUBLIC KEY|CERTIFICATE)$/.test(firstType)) return createPublicKey(pem);
  } catch {
    // reported below
  }
  throw new UnsupportedByFake('a PEM in jwt_validation_pubkeys that is not a public key');
}
