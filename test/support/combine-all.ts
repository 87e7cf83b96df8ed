import { combine } from '../../src/shamir/combine.ts';

/** Combines all given shares, as a server does. */
export function combineAll(shares: readonly Uint8Array[]): Uint8Array {
  return combine(shares, { threshold: Math.max(shares.length, 2) });
}
