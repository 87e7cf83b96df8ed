import { UnsupportedByFake } from '../wire/unsupported.ts';
import { ByteReader } from './byte-reader.ts';
import { IgnoredPacket, invalidData } from './pgp-problem.ts';
import { algorithms, isRsa, keyIdOf, type PublicKey } from './public-key.ts';

/** A version 4 signature. Its unhashed part is not trusted. */
export interface Signature {
  readonly type: number;
  readonly algorithm: number;
  readonly hash: number;
  /** What is hashed after the signed data. */
  readonly suffix: Uint8Array;
  /** One number for RSA, two for the others. */
  readonly numbers: readonly Uint8Array[];
  readonly createdSeconds: number;
  /** Seconds after its creation. 0: it does not expire. */
  readonly lifeSeconds: number;
  /** Seconds after the key's creation. 0: it does not expire. */
  readonly keyLifeSeconds: number;
  readonly flags: number | undefined;
  readonly ciphers: Uint8Array;
  readonly isPrimaryId: boolean;
  readonly revocationReason: number | undefined;
  readonly issuerKeyId: Uint8Array | undefined;
  readonly issuerFingerprint: Uint8Array | undefined;
  /** The signature by which a signing subkey confirms that it belongs to the key. */
  readonly crossSignature: Signature | undefined;
}

export const keyFlags = { sign: 2, encryptCommunications: 4 } as const;

export function readSignature(reader: ByteReader): Signature {
  const start = reader.at;
  const version = reader.number(1);
  if (version === 6) throw new UnsupportedByFake('a PGP signature of version 6');
  if (version !== 4) throw new IgnoredPacket();
  const [type = 0, algorithm = 0, hash = 0] = reader.take(3);
  const length = reader.number(2);
  checkKnown(algorithm, hash);
  const hashedPart = new ByteReader(reader.take(length));
  const suffix = suffixOf(reader.bytes.subarray(start, reader.at));
  const found: Subpackets = { createdSeconds: undefined, lifeSeconds: 0, keyLifeSeconds: 0 };
  while (!hashedPart.isDone) readSubpacket(hashedPart, found, true);
  const { createdSeconds } = found;
  if (createdSeconds === undefined) throw invalidData('no creation time in signature');
  const unhashedPart = new ByteReader(reader.take(reader.number(2)));
  while (!unhashedPart.isDone) readSubpacket(unhashedPart, found, false);
  reader.take(2);
  const numbers = isRsa(algorithm) ? [reader.mpi()] : [reader.mpi(), reader.mpi()];
  return {
    type,
    algorithm,
    hash,
    suffix,
    numbers,
    createdSeconds,
    lifeSeconds: found.lifeSeconds,
    keyLifeSeconds: found.keyLifeSeconds,
    flags: found.flags,
    ciphers: found.ciphers ?? new Uint8Array(),
    isPrimaryId: found.isPrimaryId ?? false,
    revocationReason: found.revocationReason,
    issuerKeyId: found.issuerKeyId,
    issuerFingerprint: found.issuerFingerprint,
    crossSignature: found.crossSignature,
  };
}

/** Whether the signature names this key as its issuer. */
export function isIssuedBy({ issuerFingerprint, issuerKeyId }: Signature, key: PublicKey): boolean {
  if (issuerFingerprint !== undefined) return Buffer.from(issuerFingerprint).equals(key.fingerprint);
  return issuerKeyId !== undefined && Buffer.from(issuerKeyId).equals(keyIdOf(key));
}

/** Whether it has expired, or is from the future. */
export function isOutsideValidity({ createdSeconds, lifeSeconds }: Signature, nowSeconds: number): boolean {
  return createdSeconds > nowSeconds || (lifeSeconds !== 0 && nowSeconds > createdSeconds + lifeSeconds);
}

interface Subpackets {
  createdSeconds: number | undefined;
  lifeSeconds: number;
  keyLifeSeconds: number;
  flags?: number;
  ciphers?: Uint8Array;
  isPrimaryId?: boolean;
  revocationReason?: number;
  issuerKeyId?: Uint8Array;
  issuerFingerprint?: Uint8Array;
  crossSignature?: Signature;
}

/** Sizes that the library requires. */
const lengths: Readonly<Record<number, number>> = { 2: 4, 3: 4, 5: 2, 9: 4, 16: 8, 25: 1 };
const inUnhashedPart: readonly number[] = [16, 32, 33];
/** Known subpackets that say nothing about encryption. */
const known: readonly number[] = [4, 5, 6, 20, 21, 22, 23, 24, 26, 28, 30, 35, 39];

function readSubpacket(reader: ByteReader, found: Subpackets, isHashed: boolean): void {
  const length = reader.length();
  if (length === 0) throw invalidData('zero length signature subpacket');
  if (reader.at + length > reader.end) throw invalidData('signature subpacket truncated');
  const head = reader.number(1);
  const kind = head & 0x7f;
  const value = reader.take(length - 1);
  if (!isHashed && !inUnhashedPart.includes(kind)) return;
  if (
    (lengths[kind] ?? value.length) !== value.length ||
    (value.length === 0 && [4, 29, 33].includes(kind))
  ) {
    throw new UnsupportedByFake(`a PGP key with a malformed signature subpacket ${kind}`);
  }
  const number = (): number => new ByteReader(value).number(value.length);
  switch (kind) {
    case 2:
      found.createdSeconds = number();
      return;
    case 3:
      found.lifeSeconds = number();
      return;
    case 4:
      if (value[0] === 0) throw new IgnoredPacket();
      return;
    case 9:
      found.keyLifeSeconds = number();
      return;
    case 11:
      found.ciphers = value;
      return;
    case 16:
      found.issuerKeyId = value;
      return;
    case 25:
      found.isPrimaryId = value[0] !== 0;
      return;
    case 27:
      found.flags = (found.flags ?? 0) | (value[0] ?? 0);
      return;
    case 29:
      found.revocationReason = value[0] as number;
      return;
    case 32:
      found.crossSignature = readCrossSignature(value, found);
      return;
    case 33:
      if (value[0] !== 4 || value.length !== 21) throw invalidData('bad fingerprint length');
      found.issuerFingerprint = value.subarray(1);
      found.issuerKeyId = value.subarray(13);
      return;
    default:
      if ((head & 0x80) !== 0 && !known.includes(kind)) throw new IgnoredPacket();
  }
}

function readCrossSignature(bytes: Uint8Array, found: Subpackets): Signature {
  if (found.crossSignature !== undefined) throw invalidData('Cannot have multiple embedded signatures');
  const signature = readSignature(new ByteReader(bytes));
  if (signature.type !== 0x19) throw invalidData(`cross-signature has unexpected type ${signature.type}`);
  return signature;
}

function checkKnown(algorithm: number, hash: number): void {
  if (algorithm === 17 || algorithm === 27 || algorithm === 28) {
    throw new UnsupportedByFake(`a PGP signature of algorithm ${algorithm}`);
  }
  const { rsa, rsaSign, ecdsa, eddsa } = algorithms;
  if (![rsa, rsaSign, ecdsa, eddsa].some(each => each === algorithm)) throw new IgnoredPacket();
  if (hashName(hash) === undefined) throw new IgnoredPacket();
}

/** The name of a hash in node:crypto. `undefined` if the library does not accept it. */
export function hashName(hash: number): string | undefined {
  const names = {
    2: 'sha1',
    8: 'sha256',
    9: 'sha384',
    10: 'sha512',
    11: 'sha224',
    12: 'sha3-256',
    14: 'sha3-512',
  };
  return (names as Readonly<Record<number, string>>)[hash];
}

function suffixOf(hashedPart: Uint8Array): Uint8Array {
  const end = Buffer.from([4, 0xff, 0, 0, 0, 0]);
  end.writeUInt32BE(hashedPart.length, 2);
  return Buffer.concat([hashedPart, end]);
}
