import type { Random } from '../controls/seeded-random.ts';
import { errorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { toPem } from '../x509/pem.ts';
import { curvePem, newScalar } from './ecdsa.ts';
import { ed25519Pkcs8 } from './ed25519.ts';
import { newRsaKey } from './rsa-key.ts';

export type KeyKind = { readonly key_type?: string; readonly key_bits?: number };

/** Returns the size of a key. Throws an `ErrorResponse` for an invalid type or size. */
export function keyBits({ key_type = 'rsa', key_bits = 0 }: KeyKind): number {
  if (key_type === 'ed25519' || key_type === 'any') return key_bits;
  if (key_type === 'ec') {
    if ([0, 224, 256, 384, 521].includes(key_bits)) return key_bits || 256;
    throw errorResponse(`unsupported bit length for EC key: ${key_bits}`);
  }
  if (key_type !== 'rsa') throw errorResponse(`unknown key type ${key_type}`);
  if ([0, 2048, 3072, 4096, 8192].includes(key_bits)) return key_bits || 2048;
  if (key_bits < 2048)
    throw errorResponse(`RSA keys < 2048 bits are unsafe and not supported: got ${key_bits}`);
  throw errorResponse(`unsupported bit length for RSA key: ${key_bits}`);
}

/** A new key as PEM. The same seed gives the same key. */
export function newPrivateKey(kind: KeyKind, random: Random): string {
  const { key_type = 'rsa' } = kind;
  const bits = keyBits(kind);
  if (key_type === 'rsa') return newRsaKey(bits, random).trim();
  if (key_type === 'ed25519') return toPem('PRIVATE KEY', Buffer.from(ed25519Pkcs8(random.bytes(32))));
  if (key_type === 'ec' && (bits === 256 || bits === 384 || bits === 521))
    return curvePem(`P-${bits}`, newScalar(`P-${bits}`, random));
  throw new UnsupportedByFake(`a new key of type ${key_type} with ${bits} bits`);
}
