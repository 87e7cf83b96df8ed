import { createHash, ECDH } from 'node:crypto';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import type { ByteReader } from './byte-reader.ts';
import { type Curve, curveOf } from './curves.ts';
import { IgnoredPacket, PgpProblem } from './pgp-problem.ts';

/** Numbers from RFC 4880 that the fake uses. */
export const algorithms = {
  rsa: 1,
  rsaEncrypt: 2,
  rsaSign: 3,
  elgamal: 16,
  ecdh: 18,
  ecdsa: 19,
  eddsa: 22,
} as const;

export interface PublicKey {
  readonly algorithm: number;
  readonly createdSeconds: number;
  /** Includes the header that is hashed, for fingerprints and signatures. */
  readonly hashed: Uint8Array;
  /** Of a version 4 key. */
  readonly fingerprint: Uint8Array;
  readonly rsa: RsaKey | undefined;
  readonly ec: EcKey | undefined;
}

export interface RsaKey {
  readonly modulus: Uint8Array;
  readonly exponent: Uint8Array;
}

export interface EcKey {
  readonly curve: Curve;
  readonly oid: Uint8Array;
  /** Includes the first byte, which identifies the encoding. */
  readonly point: Uint8Array;
  /** The hash and cipher that ECDH derives the key with. */
  readonly kdf: { readonly hash: number; readonly cipher: number } | undefined;
}

/** Parses a public key packet up to the end of its fields. */
export function readPublicKey(reader: ByteReader): PublicKey {
  const start = reader.at;
  const head = reader.take(6);
  const [version] = head;
  if (version === 6) throw new UnsupportedByFake('a PGP key of version 6');
  if (version !== 4) throw new IgnoredPacket();
  const createdSeconds = Buffer.from(head).readUInt32BE(1);
  const algorithm = head[5] as number;
  const rsa = isRsa(algorithm) ? readRsa(reader) : undefined;
  const ec = rsa ? undefined : readOther(reader, algorithm);
  const body = reader.bytes.subarray(start, reader.at);
  const hashed = Buffer.concat([Uint8Array.of(0x99, body.length >> 8, body.length & 255), body]);
  const fingerprint = createHash('sha1').update(hashed).digest();
  return { algorithm, createdSeconds, hashed, fingerprint, rsa, ec };
}

export function isRsa(algorithm: number): boolean {
  return algorithm >= algorithms.rsa && algorithm <= algorithms.rsaSign;
}

export function keyIdOf(key: PublicKey): Uint8Array {
  return key.fingerprint.subarray(-8);
}

export function canSign({ algorithm }: PublicKey): boolean {
  return (
    algorithm !== algorithms.rsaEncrypt && algorithm !== algorithms.elgamal && algorithm !== algorithms.ecdh
  );
}

export function canEncrypt({ algorithm }: PublicKey): boolean {
  const { rsa, rsaEncrypt, elgamal, ecdh } = algorithms;
  return [rsa, rsaEncrypt, elgamal, ecdh].some(each => each === algorithm);
}

function readRsa(reader: ByteReader): RsaKey {
  const modulus = reader.mpi();
  const exponent = reader.mpi();
  if (exponent.length > 3) throw new IgnoredPacket();
  if (modulus.length < 128) throw new UnsupportedByFake('a PGP key of RSA with less than 1024 bits');
  return { modulus, exponent };
}

function readOther(reader: ByteReader, algorithm: number): EcKey | undefined {
  switch (algorithm) {
    case algorithms.ecdh:
      return readEcdh(reader);
    case algorithms.ecdsa:
      return readEcdsa(reader);
    case algorithms.eddsa:
      return readEddsa(reader);
    case algorithms.elgamal:
      for (let count = 0; count < 3; count++) reader.mpi();
      return undefined;
    case 17:
    case 25:
    case 26:
    case 27:
    case 28:
      throw new UnsupportedByFake(`a PGP key of algorithm ${algorithm}`);
    default:
      throw new IgnoredPacket();
  }
}

function readEcdh(reader: ByteReader): EcKey {
  const { oid, curve } = readCurve(reader);
  const point = reader.mpi();
  const kdf = readShort(reader);
  if (curve.kind === 'ed25519' || kdf.length < 3 || kdf[0] !== 1) throw new IgnoredPacket();
  const [hash, cipher] = [kdf[1] as number, kdf[2] as number];
  if (![8, 9, 10, 11, 12, 14].includes(hash) || ![2, 3, 7, 8, 9].includes(cipher)) throw new IgnoredPacket();
  // Whether the point is on the curve is only checked at encryption.
  if (curve.kind === 'x25519' && !isPoint(curve, point)) {
    throw new PgpProblem('ecdh: failed to parse EC point');
  }
  return { curve, oid, point, kdf: { hash, cipher } };
}

function readEcdsa(reader: ByteReader): EcKey {
  const { oid, curve } = readCurve(reader);
  const point = reader.mpi();
  if (curve.kind !== 'weierstrass') throw new IgnoredPacket();
  if (!isPoint(curve, point)) throw new PgpProblem('ecdsa: failed to parse EC point');
  return { curve, oid, point, kdf: undefined };
}

function readEddsa(reader: ByteReader): EcKey {
  const { oid, curve } = readCurve(reader);
  if (curve.kind !== 'ed25519') throw new IgnoredPacket();
  const point = reader.mpi();
  if (point.length === 0) throw new PgpProblem('openpgp: invalid data: empty EdDSA public key');
  if (point[0] !== 0x40) throw new IgnoredPacket();
  if (!isPoint(curve, point)) throw new PgpProblem('eddsa: failed to parse EC point');
  return { curve, oid, point, kdf: undefined };
}

function readCurve(reader: ByteReader): { readonly oid: Uint8Array; readonly curve: Curve } {
  const oid = readShort(reader);
  const curve = curveOf(oid);
  if (curve === undefined) throw new IgnoredPacket();
  if (curve.kind === 'not-here') throw new UnsupportedByFake(`a PGP key on the curve ${curve.name}`);
  return { oid, curve };
}

/** Bytes with their length before them. 0 and 255 are reserved. */
function readShort(reader: ByteReader): Uint8Array {
  const length = reader.number(1);
  if (length === 0 || length === 255) throw new IgnoredPacket();
  return reader.take(length);
}

export function isPoint({ kind, name, size }: Curve, point: Uint8Array): boolean {
  if (kind !== 'weierstrass') return point.length === size + 1;
  if (point.length !== 2 * size + 1 || point[0] !== 4) return false;
  try {
    ECDH.convertKey(point, name);
    return true;
  } catch {
    return false;
  }
}
