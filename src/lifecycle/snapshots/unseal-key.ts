import { reveal, type Secret } from '../../core/secret.ts';
import { combine } from '../../shamir/combine.ts';
import { parseShare } from '../../shamir/share-text.ts';

/** Combines key shares. A single one is the key itself. */
export function unsealKeyOf(shares: readonly (string | Secret)[]): Uint8Array {
  const parsed = shares.map(share => parseShare(typeof share === 'string' ? share : reveal(share)));
  return combine(parsed, parsed.length === 1 ? { threshold: 1 } : {});
}
