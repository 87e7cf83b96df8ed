import { generateKeyPairSync, sign } from 'node:crypto';
import { publicJwk } from '../public-jwk.ts';

export interface JwtIssuer {
  readonly publicPem: string;
  readonly privatePem: string;
  readonly jwks: { readonly keys: readonly object[] };
  /** Returns a JWT that is valid from 2020 to 2100, on the clock of a fake too, unless `claims` say otherwise. */
  sign(claims: object, header?: object): string;
}

/** Returns a signer of JWTs with a new key. */
export function jwtIssuer(alg: 'ES256' | 'RS256' = 'ES256', kid = 'test'): JwtIssuer {
  const { publicKey, privateKey } =
    alg === 'ES256'
      ? generateKeyPairSync('ec', { namedCurve: 'P-256' })
      : generateKeyPairSync('rsa', { modulusLength: 2048 });
  return {
    publicPem: publicKey.export({ type: 'spki', format: 'pem' }).toString(),
    privatePem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    jwks: { keys: [{ ...publicJwk(publicKey), alg, kid, use: 'sig' }] },
    sign(claims, header) {
      const signed = [
        { alg, typ: 'JWT', kid, ...header },
        { iat: 1_577_836_800, exp: 4_102_444_800, ...claims },
      ]
        .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
        .join('.');
      const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
      return `${signed}.${signature.toString('base64url')}`;
    },
  };
}
