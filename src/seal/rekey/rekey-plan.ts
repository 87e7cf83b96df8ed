import { InvalidInputError } from '../../core/errors.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { checkInit } from '../../sys/check-init.ts';
import { checkPgpKey } from '../check-pgp-key.ts';
import type { ShareSource } from '../shares/share-source.ts';
import type { ClusterKeys, KeyStore } from '../stores/key-store.ts';
import { checkStoreScheme } from '../stores/store-scheme.ts';

export interface RekeyPlan {
  /** The current shares: as many as the threshold, or more. */
  readonly shares: ShareSource;
  /** The new scheme: 1 to 255 shares. */
  readonly secret_shares: number;
  /** How many of the new shares will open the cluster. */
  readonly secret_threshold: number;
  /** Base64 of binary public keys, one for each new share. Needs `newShares`. */
  readonly pgp_keys?: readonly string[] | undefined;
  /** Keeps the new shares. It must be empty: the current shares stay where they are until the new ones are valid. */
  readonly keyStore?: KeyStore | undefined;
  /** Called with the new shares before they become valid. What it returns is awaited. Not called by a resumed run. */
  readonly onKeys?: ((keys: ClusterKeys) => void | Promise<void>) | undefined;
  /**
   * The new shares as their holders read them back. All of them must come before the old ones become void. Default:
   * what `keyStore` returns. Without a store that can be read, as with `holderFiles`, the copy in memory is used.
   */
  readonly newShares?: ShareSource | undefined;
  /**
   * The name of a policy that is written at the end to keep the date of the new shares. It grants nothing; `readKeyAges`
   * reads it. Needs a token that may read and write it. A policy with other content is never changed.
   */
  readonly datePolicy?: string | undefined;
  /**
   * Set this if the current shares may be in the wrong hands. It first rotates the keyring and waits about two minutes, so
   * that the old shares and an old backup do not open later backups. Needs the rights of `rotateKeyring`.
   */
  readonly compromised?: boolean | undefined;
  /** Allows a scheme of a single share. If it is lost, nobody can ever open the cluster again. */
  readonly allowSingleShare?: boolean | undefined;
}

/** Finds whatever would make a rekey fail or lose keys, before anything is sent. */
export function checkRekeyPlan(plan: RekeyPlan, options: object): void {
  checkOptions(plan, { rejects: ['planOnly', 'wrapTtl'] });
  for (const name of ['compromised', 'newShares', 'pgp_keys'] as const) {
    if ((options as Partial<RekeyPlan>)[name] && !plan[name])
      throw new InvalidInputError(`options.${name}`, 'has no effect here; pass it with the plan');
  }
  checkInit(plan);
  for (const [index, key] of (plan.pgp_keys ?? []).entries()) checkPgpKey(key, `pgp_keys[${index}]`);
  checkStoreScheme(plan.keyStore, plan);
  if (plan.secret_threshold === 1 && plan.allowSingleShare !== true) {
    throw new InvalidInputError(
      'secret_threshold',
      'is 1 of 1: if this one share is lost, nobody can ever open the cluster again. Use 2 of 3 or more, or set "allowSingleShare"',
    );
  }
  if (plan.keyStore === undefined && typeof plan.onKeys !== 'function')
    throw new InvalidInputError(
      'keyStore',
      'is missing: pass "keyStore" or "onKeys", or the new shares are lost',
    );
  if ((plan.pgp_keys ?? []).length > 0 && plan.newShares === undefined) {
    throw new InvalidInputError(
      'newShares',
      'is missing: with "pgp_keys" only the holders can read the new shares, and must prove it before the old ones become void',
    );
  }
}
