/** Reads big-endian bytes as a number. */
export function toBigInt(bytes: Uint8Array): bigint {
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex');
  return hex === '' ? 0n : BigInt(`0x${hex}`);
}

/** Writes a number as big-endian bytes, padded to `length`. */
export function toBytes(value: bigint, length: number): Uint8Array {
  return new Uint8Array(Buffer.from(value.toString(16).padStart(length * 2, '0'), 'hex'));
}

export function modulo(value: bigint, modulus: bigint): bigint {
  const rest = value % modulus;
  return rest < 0n ? rest + modulus : rest;
}

/** The modular inverse of `value`, which has no common factor with `modulus`. */
export function inverse(value: bigint, modulus: bigint): bigint {
  let [high, low] = [modulus, modulo(value, modulus)];
  let [before, now] = [0n, 1n];
  while (low > 1n) {
    const quotient = high / low;
    [high, low] = [low, high - quotient * low];
    [before, now] = [now, before - quotient * now];
  }
  return modulo(now, modulus);
}

export function base64UrlOf(value: bigint, length: number): string {
  return Buffer.from(toBytes(value, length)).toString('base64url');
}

export function fromBase64Url(text: string): bigint {
  return toBigInt(Buffer.from(text, 'base64url'));
}
