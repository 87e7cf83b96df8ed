import { jsonOf } from './key-records.ts';

/**
 * Returns whether the key shares of a snapshot combine to the root key itself, which decrypts `core/keyring`. Vault
 * created such shares before 1.3, and a cluster keeps them until its first rekey.
 */
export function hasRootKeyShares(records: ReadonlyMap<string, Uint8Array>): boolean {
  // The missing record alone proves nothing, because a damaged snapshot may lack it too.
  const { type, stored_shares } = jsonOf(records.get('core/seal-config'));
  return type === 'shamir' && stored_shares === 0 && !records.has('core/hsm/barrier-unseal-keys');
}
