import type { PgpKeys } from '../../cluster/key-ceremony.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { pgp } from '../../pgp/pgp.ts';

/** Keys that were checked. `undefined`: none. */
export function readPgpKeys(keys: readonly string[]): PgpKeys | undefined {
  return keys.length === 0 ? undefined : { keys, fingerprints: pgp.get().pgpFingerprints(keys) };
}

/** The shares as they are returned: plain, or hex-encoded and encrypted to each PGP key. */
export function encodeShares(
  node: FakeNode,
  shares: readonly Uint8Array[],
  keys: PgpKeys | undefined,
): { readonly shares: readonly Uint8Array[] } | { readonly problem: string } {
  return keys === undefined
    ? { shares }
    : encryptTexts(
        node,
        shares.map(bytes => bytes.toHex()),
        keys,
      );
}

export function encryptTexts(
  { world }: FakeNode,
  texts: readonly string[],
  { keys }: PgpKeys,
): { readonly shares: readonly Uint8Array[] } | { readonly problem: string } {
  const problem = pgp.get().encryptionProblem(keys, world.clock.now());
  if (problem !== undefined) return { problem };
  return {
    shares: pgp.get().encryptToPgpKeys(texts, keys, { random: world.random, nowMs: world.clock.now() }),
  };
}
