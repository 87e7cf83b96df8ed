import { checkMethods } from '../../core/check-methods.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { InitResult } from '../../sys/routes.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';

/**
 * The keys of a cluster, as servers return them. A rekey returns no root token, and a cluster with
 * auto-unseal has recovery keys instead of unseal keys.
 */
export type ClusterKeys = Partial<InitResult>;

/** The number of shares, threshold and PGP keys that a key store is set up for. */
export interface KeyStoreScheme {
  readonly secret_shares: number;
  readonly secret_threshold: number;
  readonly pgp_keys?: readonly string[];
}

/** Durable storage for the keys of one cluster. */
export interface KeyStore {
  /** Identifies the store in messages and reports. It is a path or an address, and never a secret. */
  readonly name: string;
  /**
   * Set by a store that supports only one scheme. A plan with a different scheme is rejected before any keys
   * are generated.
   */
  readonly init?: KeyStoreScheme | undefined;
  /** `false` for a store that drops the root token. */
  readonly keepsRootToken?: boolean | undefined;
  /**
   * `true` while `prepare` or `save` would wait for a person's input. `keyStores` then applies no timeout.
   */
  readonly asksPeople?: boolean | undefined;
  /**
   * Verifies that keys can be written and read back, before they are generated. It rejects a store that
   * already holds keys, because keys are never overwritten.
   *
   * @throws {@link KeysExistError} when the store already holds keys.
   */
  prepare(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /**
   * Saves the keys, and returns only when they are durable and have been read back. It must be idempotent,
   * because procedures retry after a transient error, such as one with `retryable: true`.
   *
   * They retry up to five times with backoff, and start no retry after a minute. An error is also transient
   * if it or its `cause` is named `TimeoutError`, has a Node.js code such as `ECONNRESET`, `EIO` or `EBUSY`,
   * or has a `status` or `statusCode` of 408, 429, 500, 502, 503 or 504. If a retry is rejected, the keys
   * count as saved only if `load` returns them.
   */
  save(keys: ClusterKeys): Promise<void>;
  /** Returns the stored keys, or `undefined` if there are none or only their holders can decrypt them. */
  load(): Promise<ClusterKeys | undefined>;
  /**
   * Records which cluster, seal and key generation the saved keys belong to. It never changes the keys. It is
   * called after `save`, so the storage must stay available until the procedure returns.
   */
  saveMark?(mark: KeyMark): Promise<void>;
  /** Returns the key generation of the saved keys, or `undefined` if it is unknown. */
  loadMark?(): Promise<KeyMark | undefined>;
  /**
   * Returns the `shareCheck` of each saved share, for a store that only holders can decrypt. The list is
   * empty if they are unknown.
   */
  loadChecks?(): Promise<readonly string[]>;
  /**
   * Tells the store which cluster the keys will unseal. A store inside that cluster then rejects `prepare`
   * and `save`.
   */
  excludeCluster?(clusterId: string): Promise<void>;
  /**
   * Returns whether the existing keys were saved for other holders than those that this store is configured
   * with.
   */
  hasOtherHolders?(): Promise<boolean>;
}

export function isKeyStore(value: unknown): value is KeyStore {
  const { prepare, save, load } = (value ?? {}) as Partial<KeyStore>;
  return [prepare, save, load].every(method => typeof method === 'function');
}

/** Checks only `load`, because a store that is only read may lack the other methods. */
export function checkKeyStore(where: string, store: unknown): void {
  checkMethods(where, store, ['load'], 'a key store, such as await keyFile(path)');
}

/** Thrown when a key store already holds keys, which are never overwritten. Nothing was changed. */
export class KeysExistError extends InvalidInputError {
  /** @internal */
  static override readonly vaultBrand: string = 'KeysExistError';
  override readonly name: string = 'KeysExistError';
}

export function keysExist(name: string): KeysExistError {
  return new KeysExistError(name, 'holds keys already; keys are never written over other keys');
}
