import { InvalidInputError } from '../../core/errors.ts';
import { shownName } from '../../core/key-material.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { Secret } from '../../core/secret.ts';
import type { HeldShare } from '../shares/share-source.ts';
import { checkKeyStore, type KeyStore } from './key-store.ts';
import { nameOfCopies } from './store-copies.ts';

/**
 * Creates a share source from a key store. The store is not read until a share is needed. With auto-unseal,
 * it yields the recovery keys. Each share is named after the stores that it was read from. It yields them only
 * once, so create a source for each call.
 *
 * @throws {@link InvalidInputError} when the store has no shares, or only their holders can decrypt them.
 *
 * @example
 * ```ts
 * await unsealNode(vault, storedShares(await keyFile('/media/safe/keys.json')));
 * ```
 */
export async function* storedShares(store: KeyStore): AsyncGenerator<HeldShare, void, undefined> {
  rejectExtra('storedShares', arguments[1]);
  checkKeyStore('store', store);
  const stored = await store.load();
  const shares = stored?.keys?.length ? stored.keys : (stored?.recovery_keys ?? []);
  if (shares.length === 0) {
    const causes = 'it is missing or empty, or only the holders can decrypt them';
    throw new InvalidInputError(shownName(store.name), `has no key shares that can be read; ${causes}`);
  }
  const name = nameOfCopies(store);
  for (const [at, share] of shares.entries())
    yield { holder: `${name} keys[${at}]`, share: new Secret(share) };
}
