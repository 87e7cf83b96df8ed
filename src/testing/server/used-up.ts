import type { TokenEntry } from '../records/token.ts';

/**
 * Whether the current request has spent the token's last use. The request is still served, but an endpoint that looks
 * the token up again does not find it.
 */
export function isUsedUp({ num_uses }: TokenEntry): boolean {
  return num_uses === -1;
}
