// What this library must not be: products by tables that secret bytes index, with a shortcut for 0. It is right,
// and it is here so that the tests of data-independence can show that they would notice.
import { times } from './textbook.ts';

const exp = new Uint8Array(510);
const log = new Uint8Array(256);
for (let power = 0, value = 1; power < 255; power++) {
  exp[power] = value;
  exp[power + 255] = value;
  log[value] = power;
  value = times(value, 3);
}

function product(a: number, b: number): number {
  if (a === 0 || b === 0) return 0;
  return exp[log[a]! + log[b]!]!;
}

export function combine(shares: readonly Uint8Array[]): Uint8Array {
  const length = shares[0]!.length - 1;
  const secret = new Uint8Array(length);
  for (const share of shares) {
    let weight = 1;
    for (const other of shares) {
      const x = other[length]!;
      if (other !== share) weight = product(weight, exp[255 + log[x]! - log[x ^ share[length]!]!]!);
    }
    for (let at = 0; at < length; at++) secret[at] = secret[at]! ^ product(share[at]!, weight);
  }
  return secret;
}
