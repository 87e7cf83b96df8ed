import { constants, type KeyObject, verify } from 'node:crypto';
import { GoSyntaxError, parseGoJson } from '../wire/go-json-parse.ts';
import { goQuote } from '../wire/go-quote.ts';
import type { JsonObject } from '../wire/json.ts';
import { type ErrorResponse, errorResponse } from '../wire/server-error.ts';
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

/** A token whose signature has not been checked yet. */
export interface ParsedJwt {
  readonly algorithm: string;
  /** Empty if the header has none. */
  readonly kid: string;
  /** Servers support no critical extension, so no key verifies such a token. */
  readonly hasCriticalHeader: boolean;
  isSignedBy(key: KeyObject): boolean;
  /** Parses the claims, once the signature is accepted. */
  verified(): VerifiedJwt;
}

type Malformed = (why: string) => ErrorResponse;

/** Parses a compact token and verifies its signature, unless `keys` is `any`. Throws an `ErrorResponse`. */
export function verifyJwt(text: string, keys: readonly KeyObject[] | 'any'): VerifiedJwt {
  const token = parseJwt(text, badSignature);
  if (keys === 'any' ? token.hasCriticalHeader : !keys.some(token.isSignedBy))
    throw badSignature('no known key successfully validated the token signature');
  return token.verified();
}

/** Parses a compact token. `malformed` creates the error, whose message depends on the source of the keys. */
export function parseJwt(text: string, malformed: Malformed): ParsedJwt {
  const parts = text.replace(/\s/g, '').split('.');
  const [head, payload, tail] = parts;
  if (parts.length !== 3 || head === undefined || payload === undefined || tail === undefined) {
    throw malformed('go-jose/go-jose: compact JWS format must have three parts');
  }
  const headBytes = decode(head, malformed);
  const payloadBytes = decode(payload, malformed);
  const signature = decode(tail, malformed);
  const header = parseHeader(headBytes.toString('utf8'), malformed);
  const textOf = (name: string, label: string): string => {
    const value = header[name] ?? '';
    if (typeof value === 'string') return value;
    const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
    throw malformed(
      `failed to unmarshal ${label}: json: cannot unmarshal ${kind} into Go value of type string: ${goQuote(JSON.stringify(value))}`,
    );
  };
  const algorithm = textOf('alg', 'algorithm');
  const hasCriticalHeader = header['crit'] !== undefined;
  const signed = Buffer.from(`${head}.${payload}`);
  return {
    algorithm,
    kid: textOf('kid', 'key ID'),
    hasCriticalHeader,
    isSignedBy: key => !hasCriticalHeader && isSignedBy(key, algorithm, signed, signature),
    verified: () => ({ algorithm, claims: parseClaims(payloadBytes.toString('utf8')) }),
  };
}

function isSignedBy(key: KeyObject, algorithm: string, signed: Buffer, signature: Buffer): boolean {
  if (!algorithms.includes(algorithm) || signature.length === 0) return false;
  // Go rejects shorter RSA keys as insecure.
  if ((key.asymmetricKeyDetails?.modulusLength ?? 1024) < 1024) return false;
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

function decode(text: string, malformed: Malformed): Buffer {
  const odd = text.search(/[^\w-]/);
  const at = odd !== -1 ? odd : text.length % 4 === 1 ? text.length - 1 : -1;
  if (at !== -1) throw malformed(`illegal base64 data at input byte ${at}`);
  return Buffer.from(text, 'base64url');
}

function parseHeader(text: string, malformed: Malformed): JsonObject {
  try {
    const header = parseGoJson(text, 'v2');
    if (typeof header === 'object' && header !== null && !Array.isArray(header)) return header as JsonObject;
  } catch (error) {
    if (error instanceof GoSyntaxError) throw malformed(error.text);
    throw error;
  }
  throw new UnsupportedByFake('a JWT whose header is not a JSON object');
}

function parseClaims(text: string): JsonObject {
  try {
    const claims = JSON.parse(text) as unknown;
    if (typeof claims === 'object' && claims !== null && !Array.isArray(claims)) return claims as JsonObject;
  } catch {
    // The error is reported below.
  }
  throw new UnsupportedByFake('a signed JWT whose claims are not a JSON object');
}

export function badSignature(text: string): ErrorResponse {
  return errorResponse(`error validating token: error verifying token signature: ${text}`);
}
