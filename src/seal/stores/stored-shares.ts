import { InvalidInputError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import type { HeldShare } from '../shares/share-source.ts';
import type { KeyStore } from './key-store.ts';

/**
 * Supplies the key shares of a store to procedures that take shares from a source. Nothing is read before a share is
 * needed. With a KMS seal these are the recovery keys.
 *
 * @throws {@link InvalidInputError} when the store has no shares, or only their holders can open them.
 */
export async function* storedShares(store: KeyStore): AsyncGenerator<HeldShare, void, undefined> {
  const stored = await store.load();
  const shares = stored?.keys?.length ? stored.keys : (stored?.recovery_keys ?? []);
  if (shares.length === 0) throw new InvalidInputError(store.name, 'has no key shares that can be read');
  for (const [at, share] of shares.entries())
    yield { holder: `${store.name} keys[${at}]`, share: new Secret(share) };
}
