import { subsets } from './subsets.ts';
import { agree } from './textbook.ts';

/**
 * What a verdict has to be, found by trying everything: the smallest sets of shares to leave out so that the
 * others, at least one more than the threshold, fit one secret. All of that size are listed.
 */
export function smallestExplanations(shares: readonly Uint8Array[], threshold: number): number[][] {
  for (let size = 0; size < shares.length - threshold; size++) {
    const found: number[][] = [];
    for (const out of subsets(shares.length, size)) {
      const rest = shares.filter((_, index) => !out.includes(index));
      if (agree(rest, threshold)) found.push(out);
    }
    if (found.length > 0) return found;
  }
  return [];
}
