import type { KeyStore } from './key-store.ts';

/** Returns a store that encrypts the shares for their holders. With PGP the server does that, for every store. */
export function findEncryptingStore(stores: readonly KeyStore[]): KeyStore | undefined {
  return stores.find(({ init }) => init !== undefined && init.pgp_keys === undefined);
}

/** Returns the warning for a plaintext copy, which defeats encrypting the shares for their holders. */
export function describePlaintextCopy(copy: string, encrypting: KeyStore): string {
  return (
    `${copy} has key shares in plaintext. If they are the current ones, whoever reads it does not need the holders of ${encrypting.name}. ` +
    "Verify the holders' shares with rehearseShares, then move it into a safe and take it out of the plan. " +
    'Do not delete it while it has the only root token, or earlier shares that a backup needs'
  );
}
