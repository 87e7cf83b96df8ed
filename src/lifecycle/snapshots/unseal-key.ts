import { reveal, type Secret } from '../../core/secret.ts';
import { parsePastedShare } from '../../seal/shares/pasted-share.ts';
import { combine } from '../../shamir/combine.ts';

/** Combines key shares into the unseal key. A single share is the key itself. */
export function unsealKeyOf(shares: readonly (string | Secret)[]): Uint8Array {
  const parsed = shares.map(share => parsePastedShare(reveal(share)));
  return combine(parsed, { threshold: parsed.length });
}
