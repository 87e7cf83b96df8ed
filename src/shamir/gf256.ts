// GF(2^8) modulo x^8 + x^4 + x^3 + x + 1, the field that Vault uses. Addition is xor.
const REDUCTION = 0x11b;

/** `value` times x, for a public or a secret byte: no branch, no table. */
export function double(value: number): number {
  return (value << 1) ^ (-(value >>> 7) & REDUCTION);
}

/** Multiplies two bytes in constant time. Use it for bytes that must stay secret. */
export function multiply(a: number, b: number): number {
  let product = 0;
  let power = a;
  for (let bit = 0; bit < 8; bit++) {
    product ^= power & -((b >>> bit) & 1);
    power = double(power);
  }
  return product;
}

/** Returns `a` to the power 254, which is 1/a (and 0 for 0), in constant time. */
export function invert(a: number): number {
  let power = a;
  let inverse = 1;
  for (let bit = 1; bit < 8; bit++) {
    power = multiply(power, power);
    inverse = multiply(inverse, power);
  }
  return inverse;
}
