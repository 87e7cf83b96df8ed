import { toBigInt, toBytes } from '../../engine-parts/big-integers.ts';
import type { CurveName } from '../../engine-parts/ecdsa.ts';
import { coordinateBytes, type EcdsaSignature } from '../../engine-parts/ecdsa.ts';
import { KeyFailure } from './key-failure.ts';

/** A DER sequence of both numbers. */
export function toAsn1({ r, s }: EcdsaSignature): Uint8Array {
  const body = [...derInteger(r), ...derInteger(s)];
  return Uint8Array.from([0x30, ...derLength(body.length), ...body]);
}

export function fromAsn1(bytes: Uint8Array): EcdsaSignature {
  const sequence = readElement(bytes, 0, 0x30);
  if (sequence === undefined) throw new KeyFailure('supplied signature is invalid');
  if (sequence.end !== bytes.length) throw new KeyFailure('supplied signature contains extra data');
  const r = readElement(sequence.body, 0, 0x02);
  const s = r && readElement(sequence.body, r.end, 0x02);
  if (r === undefined || s === undefined || !isMinimal(r.body) || !isMinimal(s.body)) {
    throw new KeyFailure('supplied signature is invalid');
  }
  return { r: signed(r.body), s: signed(s.body) };
}

/** Both numbers joined, padded to the size of the curve. */
export function toJws(curve: CurveName, { r, s }: EcdsaSignature): Uint8Array {
  const size = coordinateBytes(curve);
  return Uint8Array.from([...toBytes(r, size), ...toBytes(s, size)]);
}

export function fromJws(bytes: Uint8Array): EcdsaSignature {
  const half = Math.floor(bytes.length / 2);
  return { r: toBigInt(bytes.subarray(0, half)), s: toBigInt(bytes.subarray(half)) };
}

function derInteger(value: bigint): number[] {
  let hex = value.toString(16);
  if (hex.length % 2 === 1) hex = `0${hex}`;
  const bytes = [...Buffer.from(hex, 'hex')];
  if ((bytes[0] as number) >= 0x80) bytes.unshift(0);
  return [0x02, ...derLength(bytes.length), ...bytes];
}

function derLength(length: number): number[] {
  return length < 0x80 ? [length] : [0x81, length];
}

function readElement(
  bytes: Uint8Array,
  at: number,
  tag: number,
): { readonly body: Uint8Array; readonly end: number } | undefined {
  if (bytes[at] !== tag) return undefined;
  let start = at + 2;
  let length = bytes[at + 1];
  if (length === 0x81) {
    length = bytes[at + 2];
    start++;
    if (length === undefined || length < 0x80) return undefined;
  }
  if (length === undefined || (start === at + 2 && length >= 0x80)) return undefined;
  const end = start + length;
  return end > bytes.length ? undefined : { body: bytes.subarray(start, end), end };
}

function isMinimal([first, second]: Uint8Array): boolean {
  if (first === undefined) return false;
  if (second === undefined) return true;
  return !((first === 0 && second < 0x80) || (first === 0xff && second >= 0x80));
}

function signed(bytes: Uint8Array): bigint {
  const value = toBigInt(bytes);
  return (bytes[0] as number) >= 0x80 ? value - (1n << BigInt(bytes.length * 8)) : value;
}
