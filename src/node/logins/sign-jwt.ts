import type { KeyObject } from 'node:crypto';
import { InvalidInputError } from '../../core/errors.ts';

/** Returns the RSA key in a PEM string. */
export function rsaKey(where: string, pem: string): KeyObject {
  try {
    const key = process.getBuiltinModule('node:crypto').createPrivateKey(pem);
    if (key.asymmetricKeyType === 'rsa') return key;
  } catch {
    // An invalid key is reported below.
  }
  throw new InvalidInputError(where, 'must contain an RSA private key as PEM, without a passphrase');
}

/** Returns a JWT in compact form. */
export function signJwt(
  key: KeyObject,
  header: { readonly alg: 'RS256' | 'PS256'; readonly [name: string]: string },
  claims: object,
): string {
  const signed = [{ ...header, typ: 'JWT' }, claims]
    .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${signed}.${jwsSignature(key, header.alg, signed)}`;
}

/** Returns the signature of a JWT for its encoded header and payload. */
export function jwsSignature(key: KeyObject, alg: 'RS256' | 'PS256', signed: string): string {
  const { constants, sign } = process.getBuiltinModule('node:crypto');
  const padding = alg === 'PS256' && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 };
  return sign('sha256', Buffer.from(signed), { key, ...padding }).toString('base64url');
}
