import { createECDH, createPrivateKey } from 'node:crypto';
import type { Random } from '../controls/seeded-random.ts';
import { base64UrlOf, inverse, modulo, toBigInt, toBytes } from './big-integers.ts';

export type CurveName = 'P-256' | 'P-384' | 'P-521';

interface Curve {
  readonly openssl: string;
  readonly prime: bigint;
  readonly order: bigint;
  readonly orderBits: number;
  readonly bytes: number;
}

const curves: Readonly<Record<CurveName, Curve>> = {
  'P-256': {
    openssl: 'prime256v1',
    prime: 2n ** 256n - 2n ** 224n + 2n ** 192n + 2n ** 96n - 1n,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
    orderBits: 256,
    bytes: 32,
  },
  'P-384': {
    openssl: 'secp384r1',
    prime: 2n ** 384n - 2n ** 128n - 2n ** 96n + 2n ** 32n - 1n,
    order:
      0xffffffffffffffffffffffffffffffffffffffffffffffffc7634d81f4372ddf581a0db248b0a77aecec196accc52973n,
    orderBits: 384,
    bytes: 48,
  },
  'P-521': {
    openssl: 'secp521r1',
    prime: 2n ** 521n - 1n,
    order:
      0x1fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffa51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409n,
    orderBits: 521,
    bytes: 66,
  },
};

export interface EcdsaSignature {
  readonly r: bigint;
  readonly s: bigint;
}

type Point = readonly [x: bigint, y: bigint] | undefined;

export function coordinateBytes(curve: CurveName): number {
  return curves[curve].bytes;
}

/** A random private key from 1 to order - 1. */
export function newScalar(curve: CurveName, random: Random): bigint {
  const { order, bytes } = curves[curve];
  return 1n + (toBigInt(random.bytes(bytes + 16)) % (order - 1n));
}

/** The public point of a private key. */
export function publicPoint(curve: CurveName, scalar: bigint): readonly [x: bigint, y: bigint] {
  const { openssl, bytes } = curves[curve];
  const ecdh = createECDH(openssl);
  ecdh.setPrivateKey(toBytes(scalar, bytes));
  const point = ecdh.getPublicKey();
  return [toBigInt(point.subarray(1, 1 + bytes)), toBigInt(point.subarray(1 + bytes))];
}

/** Signs a hash. Node cannot: it hashes the input itself, and its randomness does not come from the fake's seed. */
export function ecdsaSign(
  curve: CurveName,
  scalar: bigint,
  hashed: Uint8Array,
  random: Random,
): EcdsaSignature {
  const { order } = curves[curve];
  const z = truncated(curves[curve], hashed);
  for (;;) {
    const k = newScalar(curve, random);
    const r = publicPoint(curve, k)[0] % order;
    const s = modulo(inverse(k, order) * (z + r * scalar), order);
    if (r !== 0n && s !== 0n) return { r, s };
  }
}

export function ecdsaVerify(
  name: CurveName,
  publicKey: readonly [x: bigint, y: bigint],
  hashed: Uint8Array,
  { r, s }: EcdsaSignature,
): boolean {
  const curve = curves[name];
  const { order, prime } = curve;
  if (r <= 0n || s <= 0n || r >= order || s >= order) return false;
  const w = inverse(s, order);
  const u1 = modulo(truncated(curve, hashed) * w, order);
  const left: Point = u1 === 0n ? undefined : publicPoint(name, u1);
  const sum = add(left, multiply(publicKey, modulo(r * w, order), prime), prime);
  return sum !== undefined && sum[0] % order === r;
}

/** The leftmost bits of a hash, as many as the order has. */
function truncated({ orderBits }: Curve, hashed: Uint8Array): bigint {
  const kept = hashed.subarray(0, Math.ceil(orderBits / 8));
  const excess = kept.length * 8 - orderBits;
  return excess > 0 ? toBigInt(kept) >> BigInt(excess) : toBigInt(kept);
}

function multiply(point: Point, factor: bigint, prime: bigint): Point {
  let sum: Jacobian = [0n, 1n, 0n];
  for (const bit of factor.toString(2)) {
    sum = double(sum, prime);
    if (bit === '1' && point) sum = addAffine(sum, point, prime);
  }
  return toAffine(sum, prime);
}

function add(a: Point, b: Point, prime: bigint): Point {
  if (a === undefined) return b;
  if (b === undefined) return a;
  return toAffine(addAffine([a[0], a[1], 1n], b, prime), prime);
}

/** x = X/Z², y = Y/Z³. Z = 0 is the point at infinity. */
type Jacobian = readonly [x: bigint, y: bigint, z: bigint];

function toAffine([x, y, z]: Jacobian, prime: bigint): Point {
  if (z === 0n) return undefined;
  const inverted = inverse(z, prime);
  const squared = (inverted * inverted) % prime;
  return [modulo(x * squared, prime), modulo(y * squared * inverted, prime)];
}

/** Doubles a point. Works for curves with `a` = -3, which all three have. */
function double([x, y, z]: Jacobian, prime: bigint): Jacobian {
  if (z === 0n || y === 0n) return [0n, 1n, 0n];
  const zz = (z * z) % prime;
  const yy = (y * y) % prime;
  const s = (4n * x * yy) % prime;
  const m = (3n * (x - zz) * (x + zz)) % prime;
  const nextX = modulo(m * m - 2n * s, prime);
  return [nextX, modulo(m * (s - nextX) - 8n * yy * yy, prime), modulo(2n * y * z, prime)];
}

function addAffine([x, y, z]: Jacobian, [px, py]: readonly [bigint, bigint], prime: bigint): Jacobian {
  if (z === 0n) return [px, py, 1n];
  const zz = (z * z) % prime;
  const h = modulo(px * zz - x, prime);
  const r = modulo(py * zz * z - y, prime);
  if (h === 0n) return r === 0n ? double([x, y, z], prime) : [0n, 1n, 0n];
  const hh = (h * h) % prime;
  const hhh = (hh * h) % prime;
  const v = (x * hh) % prime;
  const nextX = modulo(r * r - hhh - 2n * v, prime);
  return [nextX, modulo(r * (v - nextX) - y * hhh, prime), modulo(z * h, prime)];
}

/** The PEM of a private key on a curve, as exports show it. */
export function curvePem(curve: CurveName, scalar: bigint): string {
  const size = coordinateBytes(curve);
  const [x, y] = publicPoint(curve, scalar);
  const jwk = {
    kty: 'EC',
    crv: curve,
    d: base64UrlOf(scalar, size),
    x: base64UrlOf(x, size),
    y: base64UrlOf(y, size),
  };
  return createPrivateKey({ key: jwk, format: 'jwk' })
    .export({ type: 'sec1', format: 'pem' })
    .toString()
    .trim();
}
