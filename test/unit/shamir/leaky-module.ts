// A correct but leaky implementation: it multiplies with tables that secret bytes index, and has a shortcut for 0. The
// data-independence tests use it as a control, to show that they would detect a leak.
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
