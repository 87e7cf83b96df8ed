import {
  constants,
  createCipheriv,
  createECDH,
  createHash,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  publicEncrypt,
} from 'node:crypto';
import type { Random } from '../controls/seeded-random.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { type EcKey, isPoint, keyIdOf, type PublicKey, type RsaKey } from './public-key.ts';
import { hashName } from './signature.ts';
import { rsaObject } from './verify-signature.ts';

/** The body of a PKESK packet (version 3), which gives the session key to one recipient. */
export function encryptSessionKey(
  to: PublicKey,
  cipher: number,
  sessionKey: Uint8Array,
  random: Random,
): Uint8Array {
  const sum = sessionKey.reduce((total, byte) => total + byte, 0);
  const block = Buffer.from([cipher, ...sessionKey, (sum >> 8) & 255, sum & 255]);
  const head = Uint8Array.of(3, ...keyIdOf(to), to.algorithm);
  if (to.rsa !== undefined) return Buffer.concat([head, encryptRsa(to.rsa, block, random)]);
  if (to.ec?.kdf !== undefined) return Buffer.concat([head, encryptEcdh(to, to.ec, block, random)]);
  throw new UnsupportedByFake(`encryption to a PGP key of algorithm ${to.algorithm}`);
}

/** PKCS #1 v1.5 with its own padding, so that randomness comes from the seed. */
function encryptRsa(rsa: RsaKey, block: Uint8Array, random: Random): Uint8Array {
  const key = rsaObject(rsa);
  const size = rsa.modulus.length;
  const padding = Uint8Array.from({ length: size - block.length - 3 }, () => 1 + random.int(255));
  const padded = Buffer.concat([Uint8Array.of(0, 2), padding, Uint8Array.of(0), block]);
  return mpi(publicEncrypt({ key, padding: constants.RSA_NO_PADDING }, padded));
}

/** See RFC 6637, section 8. */
function encryptEcdh(to: PublicKey, ec: EcKey, block: Uint8Array, random: Random): Uint8Array {
  const { hash, cipher } = ec.kdf ?? { hash: 0, cipher: 0 };
  const keyBytes = { 7: 16, 8: 24, 9: 32 }[cipher];
  if (keyBytes === undefined) throw new UnsupportedByFake(`a PGP key that is wrapped with cipher ${cipher}`);
  const { ephemeral, secret } = ec.curve.kind === 'x25519' ? agreeX25519(ec, random) : agree(ec, random);
  const derived = createHash(hashName(hash) as string)
    .update(Uint8Array.of(0, 0, 0, 1))
    .update(secret)
    .update(Uint8Array.of(ec.oid.length, ...ec.oid, to.algorithm, 3, 1, hash, cipher))
    .update('Anonymous Sender    ')
    .update(to.fingerprint)
    .digest();
  const left = 40 - block.length;
  const padded = Buffer.concat([block, new Uint8Array(left).fill(left)]);
  const wrap = createCipheriv(
    `id-aes${keyBytes * 8}-wrap`,
    derived.subarray(0, keyBytes),
    new Uint8Array(8).fill(0xa6),
  );
  const wrapped = Buffer.concat([wrap.update(padded), wrap.final()]);
  return Buffer.concat([mpi(ephemeral), Uint8Array.of(wrapped.length), wrapped]);
}

interface Agreement {
  readonly ephemeral: Uint8Array;
  readonly secret: Uint8Array;
}

function agree({ curve, point }: EcKey, random: Random): Agreement {
  if (!isPoint(curve, point)) throw new UnsupportedByFake('a PGP key whose point is not on its curve');
  for (;;) {
    const ecdh = createECDH(curve.name);
    const scalar = random.bytes(curve.size);
    if (curve.name === 'secp521r1') scalar[0] = (scalar[0] as number) & 1;
    try {
      ecdh.setPrivateKey(scalar);
    } catch {
      continue; // must be below the order of the curve
    }
    return { ephemeral: ecdh.getPublicKey(), secret: ecdh.computeSecret(point) };
  }
}

function agreeX25519({ point }: EcKey, random: Random): Agreement {
  const head = Buffer.from('302e020100300506032b656e04220420', 'hex');
  const key = Buffer.concat([head, random.bytes(32)]);
  const privateKey = createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  const x = Buffer.from(point.subarray(1)).toString('base64url');
  const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'X25519', x }, format: 'jwk' });
  const own = createPublicKey(privateKey).export({ format: 'der', type: 'spki' }).subarray(-32);
  return {
    ephemeral: Buffer.concat([Uint8Array.of(0x40), own]),
    secret: diffieHellman({ privateKey, publicKey }),
  };
}

function mpi(bytes: Uint8Array): Uint8Array {
  const start = bytes.findIndex(byte => byte !== 0);
  const number = start === -1 ? new Uint8Array() : bytes.subarray(start);
  const bits = number.length === 0 ? 0 : 8 * number.length - Math.clz32(number[0] as number) + 24;
  return Buffer.concat([Uint8Array.of(bits >> 8, bits & 255), number]);
}
